.DEFAULT_GOAL := help
SHELL := /bin/bash

# What building and testing need of Debian.
PACKAGES := libssh2-1-dev libcurl4-openssl-dev libsqlite3-dev zlib1g-dev pkg-config openssh-server openssh-client
# What tests run for real on top.
TEST_PACKAGES := socat:socat etcd-server etcd-client:etcdctl iproute2:ip curl:curl dnf:dnf rpm:rpmbuild createrepo-c:createrepo_c zypper:zypper
# What the real control plane needs on top.
LAB_PACKAGES := etcd-server openssl curl git iptables iproute2 util-linux haproxy socat
# The programs that reports are for, and the fonts that the recorded pictures of a page were made with.
READERS := chromium prometheus fonts-dejavu-core fonts-nanum tmux
# Tests with real servers and whole processes, which live in real time.
TIMED := SSHTests 'Processes/R' 'Processes/[S-Z]' NodeAccessTests 'Processes/[A-J]' \
  'EvenkeelCommandsTests\.(?!Processes)' 'Processes/[K-Q]'
# All tests, in parts that run side by side. The part `-` has every test that no other part has.
PARTS := $(TIMED) 'ExecutionTests|ReportingTests' - 'ContractTests|PracticeTests' PlanningTests
# `make test` plays a share of the random cases. `make thorough` plays all of them, except in these suites: `make soak` does that.
LONGEST := LedgerTests|PracticeWavesTests|PlannerBruteForceTests|CampaignHopTests
# Suites that need a browser, Prometheus, moto or tmux.
WITH_PROGRAMS := BrowserTests|PromtoolTests|ScrapeTests|MotoTests|TerminalTests
# Unlike `swift test`, it fails if a pattern matches no test.
RUN_TESTS := $(CURDIR)/scripts/run-tests.sh
SOURCES := Package.swift Sources Tests
# The scripts that `make lint` checks.
SHELL_SCRIPTS := .ci/run $(wildcard scripts/*.sh) Tests/Lab/kubernetes-programs.sh $(wildcard Tests/Lab/kubeadm/*.sh) $(wildcard playbooks/library/*.sh)
PYTHON_SCRIPTS := Tests/Lab/parts/simulated-kubelet.py $(wildcard Tests/Lab/kubeadm/*.py)
# What a release holds itself instead of asking the machine for it; the linker takes an archive where it sees no more.
ARCHIVES := ssh2 sqlite3 ssl crypto z stdc++

.PHONY: help setup build demo test thorough compatibility smoke e2e conformance deflake mutations soak bench release packages format lint

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: ## Install the Debian packages that building and testing need
	@Tests/Lab/debian-packages.sh $(PACKAGES)

build: setup ## Build the command-line tool
	swift build

# A first build leaves out what only debuggers, editors and tests need. Where a developer's build lies, that is built upon: other
# flags would compile everything again.
QUICK := $(if $(wildcard .build/debug/index/store/*),,--disable-index-store -debug-info-format none -Xswiftc -Onone)
demo: setup ## Upgrade a simulated cluster and show the report
	@[ -x .build/debug/evenkeel ] || echo 'Building Evenkeel first: some 5 minutes on two cores, and only this once.'
	swift build --product evenkeel $(QUICK)
	@rm -rf .build/demo
	@.build/debug/evenkeel demo --state-dir .build/demo

test: setup ## Run the unit and integration tests
	@Tests/Lab/debian-packages.sh $(TEST_PACKAGES)
	swift build --build-tests
	Tests/Lab/side-by-side.sh 1 $(PARTS)

thorough: setup ## Run the tests with all random cases, and those marked `.thorough`
	@Tests/Lab/debian-packages.sh $(TEST_PACKAGES)
	swift build --build-tests
	EVENKEEL_THOROUGH=1 SKIP='$(LONGEST)' timeout 3600 Tests/Lab/side-by-side.sh 1 $(PARTS)

# The commits of earlier releases.
RELEASES ?= $(notdir $(wildcard Tests/Released/*))
compatibility: setup ## Build earlier releases from the Git history, kill their runs, and finish these with the present program
	@Tests/Lab/debian-packages.sh git:git
	swift build --build-tests
	for release in $(RELEASES); do \
	  program=$$(scripts/build-release.sh $$release) && \
	  EVENKEEL_EARLIER=$$program $(RUN_TESTS) --filter EarlierReleaseTests || exit; \
	done

# How often.
ROUNDS ?= 10
deflake: setup ## Run the tests that live in real time ten times over, with every core kept busy
	@Tests/Lab/debian-packages.sh $(TEST_PACKAGES)
	swift build --build-tests
	@trap 'kill $$(jobs -p)' EXIT; for core in $$(seq $$(nproc)); do (while :; do :; done) & done; \
	  Tests/Lab/side-by-side.sh $(ROUNDS) $(TIMED) PracticeTests

# Which rows of Tests/Lab/mutations.txt; all of them where none is named.
FAULTS ?=
mutations: setup ## Put faults into a copy of the sources, and name those that no test finds
	@Tests/Lab/debian-packages.sh $(TEST_PACKAGES) python3:python3
	Tests/Lab/mutations.py $(FAULTS)

# The versions of the control plane: `oldest`, `newest`, or others that conda-forge has, such as 1.31.2.
KUBERNETES ?= oldest newest
conformance: setup ## Run many random cases, and the real components: Kubernetes control planes, Docker engines, a browser, a Prometheus
	@Tests/Lab/debian-packages.sh $(LAB_PACKAGES) $(READERS)
	@python3 -c 'import moto.server' 2>/dev/null || python3 -m pip install --quiet 'moto[server,ecs,ec2]'
	swift build --build-tests
	for version in $(KUBERNETES); do \
	  lab="Tests/Lab/control-plane.sh run --kubernetes $$version"; \
	  timeout 600 $$lab --nodes 8 -- $(RUN_TESTS) --filter ContractTests --skip "LedgerTests|VirtualCampaignTests" && \
	  timeout 1800 $$lab --nodes 8 --workloads Tests/Lab/workloads.json -- $(RUN_TESTS) --filter ConformanceTests && \
	  timeout 300 $$lab --nodes 4 --members 3 -- $(RUN_TESTS) --filter Conformance/QuorumTests && \
	  { [ "$$(id -u)" != 0 ] || \
	    timeout 400 $$lab --nodes 4 -- $(CURDIR)/Tests/Lab/closed-site.sh $(CURDIR)/.build/debug/evenkeel; } || exit; \
	done
	$(MAKE) thorough compatibility
	EVENKEEL_PROGRAMS=1 timeout 600 $(RUN_TESTS) --no-parallel --filter '$(WITH_PROGRAMS)'
	@# Engines need root.
	[ "$$(id -u)" != 0 ] || Tests/Lab/swarm.sh run -- $(RUN_TESTS) --filter RealSwarmTests
	[ "$$(id -u)" != 0 ] || Tests/Lab/swarm.sh run --workers 3 -- \
	  $(CURDIR)/Tests/Lab/swarm-campaign.sh $(CURDIR)/.build/debug/evenkeel 30
	[ "$$(id -u)" != 0 ] || Tests/Lab/swarm.sh run -- \
	  $(CURDIR)/Tests/Lab/swarm-faults.sh $(CURDIR)/.build/debug/evenkeel
	[ "$$(id -u)" != 0 ] || .build/debug/evenkeel demo --swarm
	[ "$$(id -u)" != 0 ] || Tests/Lab/swarm.sh run --workers 0 --plain -- \
	  $(CURDIR)/Tests/Lab/compose-campaign.sh $(CURDIR)/.build/debug/evenkeel 10
	[ "$$(id -u)" != 0 ] || { $(MAKE) packages && Tests/Lab/packages.sh; }

smoke: setup ## Run the demo, a campaign on a real Kubernetes control plane, and one on real Docker hosts
	@Tests/Lab/debian-packages.sh $(LAB_PACKAGES)
	swift build --build-tests
	@# They wait most of the time. Engines need root.
	@trap 'kill $$(jobs -p) 2>/dev/null' EXIT; \
	{ EVENKEEL_THOROUGH=1 Tests/Lab/side-by-side.sh 1 DemoTests && if [ "$$(id -u)" = 0 ]; then \
	  Tests/Lab/swarm.sh run --workers 0 --plain -- \
	    $(CURDIR)/Tests/Lab/compose-campaign.sh $(CURDIR)/.build/debug/evenkeel 3; \
	fi; } & \
	timeout 900 Tests/Lab/control-plane.sh run --nodes 8 --workloads Tests/Lab/workloads.json -- \
	  $(RUN_TESTS) --filter "Conformance/CampaignTests|Conformance/KillTests|Conformance/ColleagueTests" && wait $$!

# Which cases of Tests/Lab/kubeadm/cases.py; all of them where none is named.
CASES ?=
e2e: ## Upgrade, patch and break real kubeadm clusters; needs root and micromamba. CASES="upgrade rollback" runs some
	@Tests/Lab/kubeadm/lab.sh check
	@Tests/Lab/debian-packages.sh python3:python3
	@Tests/Lab/kubeadm/e2e.py $(CASES)

# How many runs, each with kills of its own, and how many random campaigns on the real control plane, from which seed on.
EVENKEEL_SOAK ?= 20
EVENKEEL_CAMPAIGNS ?= 30
EVENKEEL_SEED ?= 100
soak: setup ## Long runs by hand: EVENKEEL_SOAK=20 runs that are killed, EVENKEEL_CAMPAIGNS=30 real campaigns, kubectl beside
	@Tests/Lab/debian-packages.sh $(LAB_PACKAGES) kubernetes-client:kubectl
	swift build --build-tests
	EVENKEEL_SOAK=$(EVENKEEL_SOAK) $(RUN_TESTS) --no-parallel --filter "EvenkeelCommandsTests.*DrainComparisonTests"
	EVENKEEL_SOAK=$(EVENKEEL_SOAK) EVENKEEL_CAMPAIGNS=$(EVENKEEL_CAMPAIGNS) EVENKEEL_SEED=$(EVENKEEL_SEED) \
	  Tests/Lab/control-plane.sh run --nodes 8 --workloads Tests/Lab/workloads.json -- \
	  $(RUN_TESTS) --filter "Conformance/RandomCampaignTests|Conformance/DrainComparisonTests|Conformance/WitnessTests"
	EVENKEEL_SOAK=$(EVENKEEL_SOAK) $(RUN_TESTS) --filter "SoakTests|ChaosTests|ForetoldTimesTests"
	EVENKEEL_THOROUGH=1 $(RUN_TESTS) --filter '$(LONGEST)'
	EVENKEEL_SOAK=$(EVENKEEL_SOAK) timeout 7200 Tests/Lab/control-plane.sh run --nodes 8 \
	  --workloads Tests/Lab/workloads.json -- $(RUN_TESTS) --filter "Conformance/KillTests"

# Which section, with its arguments; all of them where none is named.
SECTION ?=
bench: setup ## Measure: make bench SECTION=journal, "planning SNAPSHOT --out 20,76" or "ssh --targets 50"
	swift build -c release --product evenkeel
	swift build -c release --product Benchmarks
	.build/release/Benchmarks $(SECTION)

release: setup ## A stripped binary for the closed network, with its SHA-256 sum, in dist/
	@Tests/Lab/debian-packages.sh libssl-dev zlib1g-dev dpkg-dev debian-archive-keyring make
	install -d dist .build/archives
	for name in $(ARCHIVES); do ln -sf "$$(cc -print-file-name=lib$$name.a)" .build/archives/; done
	Tests/Lab/curl-archive.sh .build/archives
	@# All of them: the first folder that any of them names is where the linker looks first.
	for parts in 'libssh2 -lssh2' 'libcurl -lcurl -lssl' 'libcrypto ' 'zlib '; do \
	  printf 'Name: %s\nDescription: as an archive\nVersion: 1\nLibs: -L%s %s -lcrypto -lz\n' "$${parts%% *}" \
	    $(CURDIR)/.build/archives "$${parts#* }" >".build/archives/$${parts%% *}.pc"; done
	@# Code that nothing here reaches names a function of glibc 2.36.
	PKG_CONFIG_PATH=$(CURDIR)/.build/archives swift build -c release --static-swift-stdlib --product evenkeel \
	  -Xlinker --defsym=arc4random=0 -Xlinker --no-export-dynamic
	install -s -m 0755 .build/release/evenkeel dist/evenkeel
	@# RHEL 9 and its relatives have glibc 2.34 and GCC 11.
	! objdump --dynamic-syms dist/evenkeel | grep -E 'GLIBC_2\.(3[5-9]|[4-9][0-9])|GLIBCXX'
	@# Whatever else it asked for would be missing on other machines.
	! objdump --private-headers dist/evenkeel | grep NEEDED | grep -vE ' (lib(c|m|gcc_s)|ld-linux.*)\.so'
	cd dist && sha256sum evenkeel > SHA256SUMS
	@ls -l dist && ldd dist/evenkeel

packages: release ## A .deb, an .rpm and a container image of the release in dist/, with checksums; SIGNING_KEY=FILE signs them
	@Tests/Lab/debian-packages.sh jq rpm:rpmbuild gpg:gpg openssh-client:ssh
	swift build --product generate-manual
	packaging/image.sh
	packaging/build.sh

format: ## Bring the code into the project's form
	swift format -i -r $(SOURCES)

lint: ## Check the code's form
	swift format lint --strict -r $(SOURCES)
	@Tests/Lab/debian-packages.sh shellcheck:shellcheck mypy:mypy pyflakes3:pyflakes3
	shellcheck --external-sources --source-path=SCRIPTDIR $(SHELL_SCRIPTS)
	pyflakes3 $(PYTHON_SCRIPTS)
	mypy --strict --cache-dir .build/mypy $(PYTHON_SCRIPTS)
