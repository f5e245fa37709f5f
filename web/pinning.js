// The trust settings dialog: pinning a trust file, a genesis or a roster, and handing out a trust file.
import { byId, download, render } from './dom.js';
import { want } from './group.js';
import { pin, pinFile, trust, trustCheckers, trustFile, unpin } from './trust.js';

export const openPinning = () => byId('trust').showModal();

function pinningText() {
  if (trust.problem) return `Certificates cannot be verified: ${trust.problem}.`;
  if (!trust.genesis) return 'Waiting for the group’s genesis file.';
  if (!trust.isPinned) {
    return 'Your browser checks certificates against a member list that came from this server. To stop relying on that, '
      + 'pin a trust file from a member you trust, or compare this chain ID with someone you trust and pin it.';
  }
  const { epoch } = trust.roster;
  return `Your browser checks certificates against the ${epoch > 0n ? `roster of epoch ${epoch}, the newest of the group` : 'genesis'} that you pinned.`;
}

export function drawPinning() {
  render(byId('trust-text'), pinningText());
  render(byId('trust-hash'), trust.genesis?.chain.match(/.{4}/g).join(' '));
  byId('pin-this').hidden = !trust.genesis || trust.isPinned;
  byId('save-trust').hidden = !trust.genesis;
  byId('unpin').hidden = !trust.isPinned && !trust.isKept;
}

/** @param {Promise<void>} change */
async function finishPinning(change) {
  render(byId('trust-error'), await change.then(() => '', (error) => `Nothing was pinned: ${error.message}.`));
  want('redraw');
}

export function wirePinning() {
  const chooser = byId('genesis-file');
  chooser.onchange = () => {
    const [file] = chooser.files;
    chooser.value = '';
    if (file) finishPinning(pinFile(file));
  };
  byId('pin-file').onclick = () => chooser.click();
  byId('pin-this').onclick = () => finishPinning(trustFile().then(pin));
  byId('save-trust').onclick = () => trustFile().then((text) => download('trust.json', text),
    (error) => render(byId('trust-error'), `There is no trust file: ${error.message}.`));
  byId('unpin').onclick = () => finishPinning(unpin());
  byId('trusted-checkers').value = trust.checker;
  byId('trusted-checkers').onchange = () => {
    trustCheckers(byId('trusted-checkers').value);
    want('redraw');
  };
  byId('open-trust').onclick = openPinning;
}
