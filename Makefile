# A thin layer over Meson: every target names a folder, configures it once and says what runs there.
# A line "target: ## text" appears in `make help`; a new target needs nothing more.

BUILD  ?= build
# The folder of `make demo` and `make check`, which is quick to compile; QUICK=build uses what `make` has built instead.
QUICK  ?= $(BUILD)-quick
PREFIX ?= /usr/local
# Where `make install` puts libraries, below PREFIX; empty: where the distribution looks for them.
LIBDIR ?=
# Compile jobs and tests at a time; empty means one job and up to four tests (sanitized cluster tests: one) for each processor.
JOBS   ?=
# Seeds that `make seeds` runs, and the simulator for each configuration.
SEEDS  ?= 100
# A pattern for the names of the tests that `make seeds` runs; empty: all seeded ones.
TESTS  ?=
# Minutes that the soak runs.
M      ?= 10
# The seed of all tests; empty: a fixed one, and in release-check a new one.
SEED   ?=
# Seconds that each fuzz target runs.
T      ?= 60
# The checks that `make release-check` runs; empty: all that have not passed yet.
ONLY   ?=
# For `make apt-repository`: the signing keys, the folder, and what to build for (packaging/README.md).
KEY           ?=
REPOSITORY    ?= apt-repository
SUITES        ?= bookworm trixie
ARCHITECTURES ?= amd64 arm64
# WITH=browser adds the browser's tests to `make check-all`.
WITH   ?=
# `make lint TIDY=no` leaves out clang-tidy, its slowest part.
TIDY   ?= yes
# `make DEPS=no ...` leaves the machine's packages alone; what is missing is then Meson's to say.
DEPS   ?= yes

NINJA        = ninja $(if $(JOBS),-j$(JOBS)) -C
ENSURE       = @test "$(DEPS)" = no || scripts/install-deps
BROWSING     = $(filter browser,$(WITH))
# Meson takes ccache where it is installed, but not for a compiler that is named.
CCACHE       = $(shell command -v ccache)
STRICT       = --buildtype=release --werror
IN_UNITS     = -Doptimization=1 -Dunity=on -Dunity_size=1000
QUICK_OPTIONS = $(if $(filter $(BUILD),$(QUICK)),--buildtype=release,$(IN_UNITS))
# Programs of others that tests use if `make servers` has unpacked them.
SERVERS      = $(BUILD)-servers
# Follows a test that may say that the machine lacks something; release-check looks for this line.
SKIPPED      = { test $$? = 77 && echo "$@: skipped"; }
SANITIZED    = --buildtype=debugoptimized -Doptimization=1 -Db_lundef=false
ASAN         = $(SANITIZED) -Db_sanitize=address,undefined -Dc_args=-fno-sanitize-recover=undefined
UNIT_ONLY    = --no-suite vectors --no-suite scenario --no-suite cluster --no-suite packaging --no-suite scripts
IN_PROCESS   = --no-suite cluster --no-suite packaging --no-suite docs --no-suite browser --no-suite scripts
# These load the library into a program that has no sanitizer.
FOREIGN      = library python standards browser
# Those that git knows or would add, less what is deleted but not committed yet.
C_FILES      = git ls-files -co --exclude-standard '*.c' '*.h' | xargs -r ls 2>/dev/null

# $(call configure,FOLDER,OPTIONS[,ENVIRONMENT]) leaves a folder alone that is configured already.
configure = @test -f $1/build.ninja || $3 meson setup --prefix="$(PREFIX)" $1 $2
WITH_CLANG = $(call configure,$(BUILD)-clang,--buildtype=plain --werror,CC=clang) && $(NINJA) $(BUILD)-clang build.ninja
define BUILD_ASAN
$(ENSURE) check
$(call configure,$(BUILD)-asan,$(ASAN))
@$(NINJA) $(BUILD)-asan
endef
# $(call with_tests,FOLDER,OPTIONS): `make` or `make demo` may have configured the folder without tests.
define with_tests
$(call configure,$1,$2 -Dtests=true)
@! grep -q '^tests = false' $1/meson-private/cmd_line.txt || meson configure $1 -Dtests=true
endef
WITH_TESTS = $(call with_tests,$(BUILD),--buildtype=release)
define BUILD_TESTS
$(ENSURE) $(if $(BROWSING),browser,check)
$(WITH_TESTS)
@$(NINJA) $(BUILD)
@$(if $(BROWSING),scripts/install-npm $(BUILD)/browser)
endef
TIER = $(if $(BROWSING),,--no-suite browser) --tier

export PATH := $(abspath $(SERVERS))/bin:$(PATH)
export MESON_TESTTHREADS ?= $(JOBS)
ifeq ($(MESON_TESTTHREADS),)
unexport MESON_TESTTHREADS
endif

.PHONY: all quick check check-all check-rest optimised release-check servers third-party upgrades analyzer asan-cluster detectors jails power interop blocklists networks public-lists starter-set browser cometbft conformance cluster-long follow-long soak demo docs seeds bench lint gcc clang asan tsan valgrind fuzz model sim planted-bugs lab arm64 format deb wheel wheel-test apt-repository container-test deploy-test install clean help
.DEFAULT_GOAL := all

all: ## build the binary (build/credimus), installing missing packages first
	$(ENSURE) build
	$(call configure,$(BUILD),--buildtype=release -Dtests=false)
	@$(NINJA) $(BUILD)

quick: ## only build what check runs (build-quick/)
	$(ENSURE) quick
	$(call with_tests,$(QUICK),$(QUICK_OPTIONS))
	@$(NINJA) $(QUICK) build.ninja
	@targets=$$(scripts/quick-targets $(QUICK)) && $(NINJA) $(QUICK) $$targets

check: quick ## build and run the quick tests: units, vectors, scenarios, and the main job with real members
	@scripts/run-tests $(QUICK) $(TIER) quick

check-all: ## build and run all tests, the browser's only with WITH=browser; the last line counts them
	$(BUILD_TESTS)
	@scripts/run-tests $(BUILD) $(TIER) all

check-rest: ## only those tests of check-all that check leaves out
	$(BUILD_TESTS)
	@scripts/run-tests $(BUILD) $(TIER) rest

optimised: ## the tests of check, on the fully optimised build that users install, and the suite release
	$(BUILD_TESTS)
	@scripts/run-tests $(BUILD) $(TIER) quick
	@scripts/run-tests $(BUILD) --suite release

release-check: ## run every long check once, later only those that a fix concerns, and print a table (hours; needs root; ONLY="asan fuzz")
	@scripts/release-check $(BUILD)-release-check $(ONLY)

servers: ## unpack promtool, proxies, resolvers and a broker for the tests, and install all else without which one skips; starts nothing
	$(ENSURE) servers $(SERVERS)
	@test "$(DEPS)" = no || test -x $(SERVERS)/bin/stix2_validator || { python3 -m venv $(SERVERS)/python && \
	    $(SERVERS)/python/bin/pip install --quiet -c tests/conformance/requirements.txt stix2-validator && \
	    mkdir -p $(SERVERS)/bin && ln -sf ../python/bin/stix2_validator $(SERVERS)/bin; }

third-party: servers ## run the tests that need those servers, and the suites that the sanitizers leave out
	$(WITH_TESTS)
	@$(NINJA) $(BUILD)
	@scripts/install-npm $(BUILD)/browser
	@scripts/run-tests $(BUILD) 'cluster behind_proxy' 'cluster api' 'cluster pipe' 'cluster exchange schemas' \
	    'cluster resolvers' 'cluster rule_lists'
	@scripts/run-tests $(BUILD) $(addprefix --suite ,$(FOREIGN) packaging docs scripts)

upgrades: all ## build every release, and upgrade a group of each; that of the last one member at a time (a quarter of an hour)
	$(ENSURE) $(if $(COMETBFT),check,cometbft)
	@scripts/upgrades $(BUILD)

cluster-long: ## run the long network, clock, disk, crash and twin tests (about twenty minutes; needs root)
	$(ENSURE) check
	$(WITH_TESTS)
	@$(NINJA) $(BUILD) credimus tests/cluster/credimus-next
	@CREDIMUS_LONG=yes scripts/run-tests $(BUILD) --suite net --setup=long
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_report_kill.py
	@for n in 2 4 7; do CREDIMUS_LONG=yes CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_twins.py $$n || exit 1; done

detectors: all ## run the recipes for reporting with real fail2ban, CrowdSec, Cowrie and Suricata, which it downloads (a minute; needs root)
	$(ENSURE) check
	@scripts/unpack-detectors $(BUILD)/detectors
	@scripts/unpack-suricata $(BUILD)/detectors/suricata
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_detectors.py $(BUILD) || $(SKIPPED)

jails: all ## set a host up beside every stock jail of Debian 12's and 13's fail2ban, which it downloads (minutes; needs root)
	@scripts/unpack-fail2ban $(BUILD)/fail2ban bookworm trixie
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_jails.py $(BUILD) $(BUILD)/fail2ban/* || $(SKIPPED)

power: ## cut the power of a member and a host on real file systems (minutes; needs root and loop devices)
	$(WITH_TESTS)
	@$(NINJA) $(BUILD) credimus tests/cluster/libpower_switch.so
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_power.py $(BUILD)/tests/cluster/libpower_switch.so || $(SKIPPED)

follow-long: all ## put a follower and a mirror through many changes, kills and lost answers (minutes)
	@CREDIMUS=$(BUILD)/credimus CREDIMUS_LONG=yes python3 -B tests/cluster/test_follow_chance.py

interop: all servers ## enforce a list with real fail2ban, CrowdSec's bouncers, BIND, Unbound and rbldnsd (five minutes; downloads them)
	@scripts/unpack-packages $(BUILD)/interop fail2ban crowdsec-firewall-bouncer crowdsec-custom-bouncer iptables libxtables12
	@test -x $(BUILD)/interop/python/bin/pip || python3 -m venv $(BUILD)/interop/python
	@$(BUILD)/interop/python/bin/pip install --quiet pycrowdsec==0.0.5
	@CREDIMUS=$(BUILD)/credimus CREDIMUS_INTEROP=$(BUILD)/interop python3 -B tests/cluster/test_interop.py || $(SKIPPED)

blocklists: all ## let eight members follow recorded block lists day by day (minutes; BLOCKLISTS=FOLDER)
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_days.py recorded || $(SKIPPED)

networks: all ## the same for recorded lists with networks, also with --for 14d (a quarter of an hour; NETWORKS=FOLDER)
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_days.py networks || $(SKIPPED)

public-lists: all ## a lone owner, and sixteen members with five liars, follow five recorded lists (five minutes; NETWORKS=FOLDER)
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_public_lists.py days || $(SKIPPED)
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_public_lists.py group || $(SKIPPED)

starter-set: all ## the starter set through 32 recorded days, judged by the attackers of small servers (ten minutes; OUTSIDE=FOLDER)
	@CREDIMUS=$(BUILD)/credimus python3 -B tests/cluster/test_outside.py || $(SKIPPED)

soak: ## run members under load and random faults for M minutes, checking for leaks (make soak M=60 SEED=7)
	$(ENSURE) check
	$(WITH_TESTS)
	@$(NINJA) $(BUILD) credimus tests/cluster/credimus-next
	@scripts/soak $(BUILD) $(M) $(SEED) || $(SKIPPED)

browser: ## test the web page and its verifier in Chromium, installing what is needed
	$(ENSURE) browser
	$(WITH_TESTS)
	@$(NINJA) $(BUILD) credimus credimus-manual tests/vectors/claims.json
	@scripts/install-npm $(BUILD)/browser
	@scripts/run-tests $(BUILD) --suite browser

cometbft: ## test the CometBFT engine with real nodes (half an hour); builds CometBFT unless COMETBFT names the program
	$(ENSURE) $(if $(COMETBFT),browser,cometbft)
	$(WITH_TESTS)
	@$(NINJA) $(BUILD)
	@scripts/install-npm $(BUILD)/browser
	@scripts/cometbft $(BUILD)

conformance: all ## test with third-party TAXII clients and servers, COSE and OpenAPI tools, installed with pip (minutes)
	$(ENSURE) check
	$(ENSURE) suricata $(SERVERS)
	@test -x $(BUILD)/conformance/bin/pip || python3 -m venv $(BUILD)/conformance
	@$(BUILD)/conformance/bin/pip install --quiet -r tests/conformance/requirements.txt
	@for test in tests/conformance/test_*.py; do \
	    CREDIMUS=$(BUILD)/credimus PYTHONPATH=tests/cluster $(BUILD)/conformance/bin/python $$test; \
	    case $$? in 0) ;; 77) skipped="$$skipped $$test";; *) failed="$$failed $$test";; esac; \
	    done; test -z "$$failed" || { echo "failed:$$failed"; exit 1; }; test -z "$$skipped" || echo "skipped:$$skipped"

demo: ## run a demo on this machine: stations learn from raw readings, while two of eight members lie
	$(ENSURE) build
	$(call configure,$(QUICK),$(QUICK_OPTIONS) -Dtests=false)
	@$(NINJA) $(QUICK) credimus
	@$(QUICK)/credimus demo

docs: ## build the manual as a site with search, which works offline (build-docs/html/index.html); installs Sphinx with pip
	$(ENSURE) docs
	$(call configure,$(QUICK),$(QUICK_OPTIONS) -Dtests=false)
	@$(NINJA) $(QUICK) credimus-manual
	@scripts/build-site $(QUICK)/credimus-manual $(BUILD)-docs

bench: all ## run the benchmarks of docs/trust/PERFORMANCE.md
	@scripts/bench

lint: ## run all static checks: both compilers' warnings, formatting, clang-tidy, layers, text, docs, scripts
	$(ENSURE) lint
	@scripts/lint-text
	@scripts/lint-c
	@scripts/lint-docs
	@scripts/lint-scripts
	@scripts/lint-web $(BUILD)/browser
	@scripts/lint-python $(BUILD)-lint
	@$(C_FILES) | xargs -r clang-format --dry-run -Werror
	@$(MAKE) --no-print-directory DEPS=no gcc
	$(WITH_CLANG)
	@scripts/lint-floors $(BUILD)-gcc
	@scripts/lint-verifier $(BUILD)-gcc
	@scripts/lint-imports $(BUILD)-gcc
	@test "$(TIDY)" = no || scripts/lint-tidy $(BUILD)-clang
	@scripts/lint-openapi $(BUILD)-clang
	@echo "lint: nothing to complain about"

gcc: ## build everything with gcc, every warning an error
	$(ENSURE) check
	$(call configure,$(BUILD)-gcc,$(STRICT),CC="$(CCACHE) gcc")
	@$(NINJA) $(BUILD)-gcc -k 0

clang: ## build everything with clang, every warning an error (its warnings need no optimiser)
	$(ENSURE) lint
	$(WITH_CLANG)
	@$(NINJA) $(BUILD)-clang -k 0

analyzer: clang ## clang-tidy as in lint, and clang's static analyzer (an hour on two cores)
	@scripts/lint-tidy --analyzer $(BUILD)-clang
	@echo "analyzer: nothing found"

asan: ## unit, vector and scenario tests under AddressSanitizer and UndefinedBehaviorSanitizer
	$(BUILD_ASAN)
	@scripts/run-tests $(BUILD)-asan $(IN_PROCESS) --setup=long

asan-cluster: ## the cluster tests under the same two
	$(BUILD_ASAN)
	@scripts/run-sanitized $(BUILD)-asan --suite cluster $(addprefix --no-suite ,$(FOREIGN) cometbft)

tsan: ## the tests that start threads, under ThreadSanitizer
	$(ENSURE) check
	$(call configure,$(BUILD)-tsan,$(SANITIZED) -Db_sanitize=thread)
	@scripts/run-tests $(BUILD)-tsan --rebuild --setup=long --suite transport --suite http
	@$(NINJA) $(BUILD)-tsan credimus tests/cluster/client_driver
	@scripts/run-sanitized $(BUILD)-tsan 'cluster addresses' 'cluster kill' 'cluster follow' 'cluster client threads'

valgrind: ## unit tests under valgrind
	$(ENSURE) tools
	$(call configure,$(BUILD)-valgrind,--buildtype=debugoptimized)
	@$(NINJA) $(BUILD)-valgrind
	@scripts/run-tests $(BUILD)-valgrind $(UNIT_ONLY) --setup=long \
	    --wrap='valgrind --quiet --error-exitcode=99 --leak-check=full'

fuzz: ## run each fuzz target for T seconds (make fuzz T=60); a crash fails
	$(ENSURE) tools
	$(call configure,$(BUILD)-fuzz,$(ASAN) -Dfuzz=true -Dtests=false,CC=clang)
	@$(NINJA) $(BUILD)-fuzz
	@scripts/fuzz $(BUILD)-fuzz $(T)

model: ## let Spin search the model of the agreement, as it is and with planted bugs (two minutes, 1.5 GB)
	$(ENSURE) model
	@scripts/model

sim: ## sweep SEEDS seeds of the simulator, and ten new ones, over groups of 1 to 25 members, with liars and faults (make sim SEEDS=1000)
	$(ENSURE) check
	$(WITH_TESTS)
	@$(NINJA) $(BUILD) tests/scenario/sweep
	@scripts/sim $(BUILD)/tests/scenario/sweep --seeds $(SEEDS) $(if $(JOBS),--jobs $(JOBS))
	@scripts/sim $(BUILD)/tests/scenario/sweep --seeds 10 --from "$(or $(SEED),$$(date +%s))" $(if $(JOBS),--jobs $(JOBS))

seeds: ## run the seeded unit tests with SEEDS seeds in a row, from SEED or a new one (three minutes of a core for each; TESTS="reader*" chooses)
	$(BUILD_TESTS)
	@scripts/sweep-seeds $(BUILD) $(SEEDS) "$(or $(SEED),$$(date +%s))" $(if $(TESTS),"$(TESTS)")

planted-bugs: ## plant known bugs, one at a time; the simulator has to find each (half a minute with the build)
	$(ENSURE) check
	$(call configure,$(BUILD)-planted-bugs,--buildtype=release -Doptimization=1 -Dplanted_bugs=true)
	@$(NINJA) $(BUILD)-planted-bugs tests/scenario/simulate
	@scripts/planted-bugs $(BUILD)-planted-bugs/tests/scenario/simulate $(PLANTED) $(if $(JOBS),--jobs $(JOBS))

lab: all ## run every attack on the belief and check its bounds (an hour of one core)
	@scripts/lab $(BUILD)/credimus $(BUILD)

arm64: all ## cross-build for arm64; under qemu-user, run the vectors and replay a ledger to this machine's roots (minutes)
	$(ENSURE) arm64
	$(call configure,$(BUILD)-arm64,$(STRICT) --cross-file packaging/arm64.ini)
	@$(NINJA) $(BUILD)-arm64 credimus credimus-lab
	@scripts/run-tests $(BUILD)-arm64 --rebuild --setup=long --suite crypto --suite belief --suite calibration
	@scripts/run-tests $(BUILD)-arm64 --rebuild --setup=long formats 'claims library'
	@CREDIMUS=$(BUILD)/credimus python3 tests/compat/other_processor.py qemu-aarch64 $(BUILD)-arm64/credimus

format: ## format all C files
	@$(C_FILES) | xargs -r clang-format -i

deb: ## build Debian packages in build-deb/ and check them with lintian
	$(ENSURE) deb
	@scripts/deb $(BUILD)-deb

wheel: ## build a wheel in build-wheel/ with the Python module, the program and their libraries
	$(ENSURE) wheel
	@JOBS=$(JOBS) scripts/wheel $(BUILD)-wheel

wheel-test: wheel ## install it in new roots of SUITES that have only Python, and run the manual's examples (minutes; needs root)
	$(ENSURE) roots
	@tests/packaging/try-wheel $(BUILD)-wheel/credimus-*.whl $(SUITES)

apt-repository: ## build for Debian 12 and 13 on amd64 and arm64, and add that to a signed repository (KEY=ID or FILE; needs root or sudo)
	$(ENSURE) publish
	@DEPS=$(DEPS) scripts/apt-repository $(BUILD)-apt "$(REPOSITORY)" "$(SUITES)" "$(ARCHITECTURES)" $(KEY)

container-test: ## run the Containerfile's steps in clean roots, and found a group in the result (minutes; needs root)
	$(ENSURE) roots
	@scripts/container-steps $(BUILD)-container
	@python3 tests/packaging/try_container.py $(BUILD)-container

deploy-test: ## try the package on machines that run systemd, in all or some SCENARIOS (minutes; needs root)
	$(ENSURE) deb
	$(ENSURE) publish
	$(ENSURE) roots
	@SCENARIOS="$(SCENARIOS)" tests/packaging/try-deploy $(BUILD)-deploy

install: all ## install under PREFIX and DESTDIR (make install PREFIX=$HOME/.local)
	@scripts/install $(BUILD) "$(if $(filter file,$(origin PREFIX)),,$(PREFIX))" "$(LIBDIR)"

clean: ## remove every build folder
	@rm -rf $(BUILD) $(BUILD)-quick $(BUILD)-gcc $(BUILD)-clang $(BUILD)-asan $(BUILD)-tsan $(BUILD)-valgrind $(BUILD)-fuzz \
	    $(BUILD)-planted-bugs $(BUILD)-deb $(BUILD)-lint $(BUILD)-arm64 $(BUILD)-container $(BUILD)-deploy \
	    $(BUILD)-release-check $(BUILD)-apt $(BUILD)-wheel $(BUILD)-docs $(SERVERS)

help: ## show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
