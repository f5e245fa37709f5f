"""A CSV file that stays open in a real LibreOffice Calc.

Only the system's Python has LibreOffice's module, so this file also runs there, as: office.py FOLDER NAME
"""

import os
import subprocess
import sys
import time
from pathlib import Path
from types import TracebackType

PYTHON = "/usr/bin/python3"
FILTER, OPTIONS = "Text - txt - csv (StarCalc)", "44,34,76,1"  # commas, double quotes, UTF-8, from the first line
WATCHDOG_S = 120


class Office:
    def __init__(self, folder: Path, name: str) -> None:
        self.process = subprocess.Popen(
            [PYTHON, "-B", __file__, folder, name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )

    @staticmethod
    def lack() -> str | None:
        has_module = os.access(PYTHON, os.X_OK) and subprocess.run([PYTHON, "-c", "import uno"], check=False)
        return None if has_module and has_module.returncode == 0 else "python3-uno is not installed"

    def __enter__(self) -> "Office":
        assert self.process.stdout.readline() == "open\n"
        return self

    def save_with(self, row: int, column: int, text: str) -> None:
        """Types into one cell, counted from 0, and saves the file."""
        print(row, column, text, file=self.process.stdin, flush=True)
        assert self.process.stdout.readline() == "saved\n"

    def __exit__(self, kind: type | None, value: BaseException | None, trace: TracebackType | None) -> None:
        self.process.communicate(timeout=WATCHDOG_S)


def serve(folder: Path, name: str) -> None:
    import uno
    import unohelper
    from com.sun.star.beans import PropertyValue
    from com.sun.star.connection import NoConnectException
    from com.sun.star.task import XInteractionHandler

    class SaveAnyway(unohelper.Base, XInteractionHandler):
        """Answers the question whether to save over a file that another program has changed."""

        def handle(self, request: object) -> None:
            approve = uno.getTypeByName("com.sun.star.task.XInteractionApprove")
            next(way for way in request.getContinuations() if way.queryInterface(approve)).select()

    address = f"pipe,name=credimus-test-{os.getpid()};urp;"
    profile = f"-env:UserInstallation={folder.as_uri()}/profile"
    office = subprocess.Popen(["soffice", profile, "--headless", f"--accept={address}"], stdout=subprocess.DEVNULL)
    own, end = uno.getComponentContext(), time.monotonic() + WATCHDOG_S
    resolver = own.ServiceManager.createInstanceWithContext("com.sun.star.bridge.UnoUrlResolver", own)
    while True:
        try:
            context = resolver.resolve(f"uno:{address}StarOffice.ComponentContext")
            break
        except NoConnectException:
            assert time.monotonic() < end and office.poll() is None
            time.sleep(0.2)
    desktop = context.ServiceManager.createInstanceWithContext("com.sun.star.frame.Desktop", context)
    try:
        how = PropertyValue(Name="FilterName", Value=FILTER), PropertyValue(Name="FilterOptions", Value=OPTIONS)
        # With a window, the build without a GUI can crash in one of its timers.
        hidden = PropertyValue(Name="Hidden", Value=True)
        document = desktop.loadComponentFromURL((folder / name).as_uri(), "_blank", 0, (*how, hidden))
        print("open", flush=True)
        for line in sys.stdin:
            row, column, text = line.split()
            document.Sheets.getByIndex(0).getCellByPosition(int(column), int(row)).String = text
            handler = PropertyValue(Name="InteractionHandler", Value=SaveAnyway())
            document.storeAsURL((folder / name).as_uri(), (*how, handler))
            print("saved", flush=True)
        document.close(True)
    finally:
        desktop.terminate()
        office.wait(WATCHDOG_S)


if __name__ == "__main__":
    serve(Path(sys.argv[1]), sys.argv[2])
