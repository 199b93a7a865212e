.DEFAULT_GOAL := help
SHELL := /bin/bash

# The Debian packages that are needed to build and test.
PACKAGES := libssh2-1-dev libcurl4-openssl-dev libsqlite3-dev zlib1g-dev pkg-config openssh-server openssh-client
# The additional programs that `make test` runs. Tests/Slow/tests.toml has those of the slow tests.
TEST_PACKAGES := socat:socat iproute2:ip curl:curl openssl:openssl procps:ps python3:python3 python3-jsonschema etcd-server \
  ansible-core:ansible-inventory tcsh:tcsh rpm:rpm
SLOW := scripts/debian-packages.sh python3:python3 && Tests/Slow/slow.py
BUILD := scripts/build.sh
# Debug information would only cost time, because the installed program is stripped.
BUILD_OPTIMISED := swift build -c release -debug-info-format none
# These options let the linker drop each unused function, also a public one.
DROP_UNUSED_CODE := -Xswiftc -Xfrontend -Xswiftc -function-sections -Xswiftc -Xfrontend -Xswiftc -internalize-at-link
# These options give the same checksum in each build folder. Without the first, the assertions of C libraries contain the folder.
# Without the second, the section .swift_modhash has hashes that depend on it.
HIDE_BUILD_FOLDER := -Xcc -ffile-prefix-map=$(CURDIR)=. -Xswiftc -Xfrontend -Xswiftc -disable-incremental-llvm-codegen
SOURCES := Package.swift Sources Tests Benchmarks
# `make lint` finds the scripts by their extension or their shebang line.
FOR_EACH_FILE := find . \( -name '.build*' -o -name .git -o -path ./dist -o -path ./Tests/Fixtures/Released \) -prune -o -type f -exec
SHELL_SCRIPTS = $(shell $(FOR_EACH_FILE) awk 'FILENAME ~ /\.sh$$/ || /^\043!.*[\/ ](ba|da)?sh( |$$)/ { print FILENAME } { nextfile }' {} +)
PYTHON_SCRIPTS = $(shell $(FOR_EACH_FILE) awk 'FILENAME ~ /\.py$$/ || /^\043!.*python/ { print FILENAME } { nextfile }' {} +)
# The libraries that a release links statically. The linker gets a folder that has only their static archives.
ARCHIVES := ssh2 sqlite3 ssl crypto z stdc++

.PHONY: help setup build demo test-packages test-build test slow slow-status thorough smoke e2e conformance \
  deflake mutations soak bench program release install uninstall packages test-installation publish format lint

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

setup: ## Install the Debian packages that building and testing need
	@scripts/debian-packages.sh $(PACKAGES)

build: setup ## Build the command-line tool
	$(BUILD)

# A first build optimises nothing, to be fast. A program that was built for the tests stays as it is.
QUICK = $(shell [ -x .build/debug/evenkeel ] && grep -qsF '"-O"' .build/debug.yaml || echo EVENKEEL_UNOPTIMISED=1)
demo: setup ## Upgrade a simulated cluster and show the report
	@[ -x .build/debug/evenkeel ] || echo 'Building Evenkeel first: a few minutes on two cores, and only this once.'
	$(QUICK) $(BUILD) --product evenkeel
	@rm -rf .build/demo
	@.build/debug/evenkeel demo --state-dir .build/demo

test-packages:
	@scripts/debian-packages.sh $(PACKAGES) $(TEST_PACKAGES)

test-build: test-packages
	$(BUILD) --build-tests

test: test-packages ## Run the quick tests; ONLY=RolloutTests builds and runs one target, ONLY=TARGET.SUITE one suite
ifeq ($(ONLY),)
	$(BUILD) --build-tests
	@python3 -B -m unittest discover --quiet --buffer --start-directory Tests/Slow
	scripts/side-by-side.sh
else
	@scripts/test-one-target.sh '$(ONLY)'
endif

slow: ## Run the slow tests for a change, or ONLY=night, ONLY=release, ONLY="playbooks e2e/rollback"; MINUTES=40 limits the time
	@$(SLOW) run $(ONLY) $(if $(MINUTES),--minutes $(MINUTES))

slow-status: ## List the slow tests, with their occasions, minutes, needs and subjects
	@$(SLOW) status

# These targets are short names for parts of the list of slow tests.
thorough:
	@$(SLOW) run playbooks thorough manual demo

deflake mutations soak:
	@$(SLOW) run $@

conformance:
	@$(SLOW) run control-plane playbooks thorough manual demo programs docker packages

smoke:
	@$(SLOW) run demo docker/compose control-plane/full-runs/newest

e2e:
	@$(SLOW) run $(or $(addprefix e2e/,$(CASES)),e2e)

# The benchmark to run, with its arguments. The default is all benchmarks.
SECTION ?=
bench: ## Run the benchmarks: make bench SECTION=peers, checks, scaling, "large 100 plain", journal, "planning SNAPSHOT --out 20,76" or "ssh --targets 50"
ifeq ($(firstword $(SECTION)),peers)
	@Tests/Lab/kubeadm/lab.sh check
	@scripts/debian-packages.sh python3:python3 ansible-core
	@[ -n "$$EVENKEEL_PROGRAM" ] || { scripts/debian-packages.sh $(PACKAGES) && $(BUILD_OPTIMISED) --product evenkeel; }
	EVENKEEL_PROGRAM=$${EVENKEEL_PROGRAM:-.build/release/evenkeel} Tests/Lab/kubeadm/benchmark.py $(wordlist 2,99,$(SECTION))
else ifeq ($(SECTION),checks)
	@[ -n "$$EVENKEEL_PROGRAM" ] || $(MAKE) program
	EVENKEEL_PROGRAM=$${EVENKEEL_PROGRAM:-dist/evenkeel} Tests/Lab/kubeadm/benchmark_checks.py
else ifeq ($(SECTION),scaling)
	@[ -n "$$EVENKEEL_PROGRAM" ] || $(MAKE) program
	Benchmarks/scaling.py $${EVENKEEL_PROGRAM:-dist/evenkeel}
else ifeq ($(firstword $(SECTION)),large)
	@[ -n "$$EVENKEEL_PROGRAM" ] || $(MAKE) program
	Tests/Lab/large/run.sh $(or $(wordlist 2,3,$(SECTION)),100 plain)
else
	@scripts/debian-packages.sh $(PACKAGES)
	$(BUILD_OPTIMISED) --product evenkeel
	$(BUILD_OPTIMISED) --product Benchmarks
	.build/release/Benchmarks $(SECTION)
endif

program: setup ## Build the optimised program in dist/, with its manual pages, notices and SBOM
	@scripts/debian-packages.sh libssl-dev zlib1g-dev dpkg-dev debian-archive-keyring make binutils:objdump python3:python3
	@scripts/check-libssh2.sh
	install -d dist .build/archives
	for name in $(ARCHIVES); do ln -sf "$$(cc -print-file-name=lib$$name.a)" .build/archives/; done
	scripts/curl-archive.sh .build/archives
	scripts/icu-data.py .build/archives/icu-data.o >.build/archives/icu-symbol
	@# Override every pkg-config file. If one named the system folder, the linker could find shared libraries there first.
	for parts in 'libssh2 -lssh2' 'libcurl -lcurl -lssl' 'libcrypto ' 'zlib '; do \
	  printf 'Name: %s\nDescription: as an archive\nVersion: 1\nLibs: -L%s %s -lcrypto -lz\n' "$${parts%% *}" \
	    $(CURDIR)/.build/archives "$${parts#* }" >".build/archives/$${parts%% *}.pc"; done
	@# Unreachable code refers to arc4random, which needs glibc 2.36, so define that symbol as 0.
	PKG_CONFIG_PATH=$(CURDIR)/.build/archives $(BUILD_OPTIMISED) --static-swift-stdlib --product evenkeel $(DROP_UNUSED_CODE) \
	  $(HIDE_BUILD_FOLDER) -Xlinker --defsym=arc4random=0 -Xlinker --no-export-dynamic \
	  -Xlinker $(CURDIR)/.build/archives/icu-data.o -Xlinker --wrap=$$(cat .build/archives/icu-symbol) -Xlinker -Map=$(CURDIR)/.build/evenkeel.map
	@# This builds only ArgumentParser and its generator, and no module of Evenkeel.
	$(BUILD) --product generate-manual
	install -s -m 0755 .build/release/evenkeel .build/evenkeel-stripped
	scripts/stamp-commit.sh .build/evenkeel-stripped
	scripts/manual-pages.sh .build/evenkeel-stripped dist/man
	packaging/parts.py .build/evenkeel-stripped .build/evenkeel.map dist
	@# The program comes last, because `make install` takes it as the sign of a complete build.
	mv .build/evenkeel-stripped dist/evenkeel

release: program ## Also check that the program is portable, and write its SHA-256 sum
	@# Fail if the binary needs newer libraries than RHEL 9 has (glibc 2.34, GCC 11).
	! objdump --dynamic-syms dist/evenkeel | grep -E 'GLIBC_2\.(3[5-9]|[4-9][0-9])|GLIBCXX'
	@# Fail if the binary needs any other shared library, which may be missing on other machines.
	! objdump --private-headers dist/evenkeel | grep NEEDED | grep -vE ' (lib(c|m|gcc_s)|ld-linux.*)\.so'
	cd dist && sha256sum evenkeel NOTICES.txt evenkeel.spdx.json > SHA256SUMS
	@ls -l dist && ldd dist/evenkeel

# Without root, the default is the user's own folder.
PREFIX ?= $(if $(DESTDIR)$(filter 0,$(shell id -u)),/usr/local,$(HOME)/.local)
install: ## Install the optimised program, its manual and completion; PREFIX is /usr/local, or ~/.local without root
	@scripts/install.sh check '$(PREFIX)' '$(DESTDIR)'
	@# A current program is not built again, so `sudo make install` needs no Swift.
	@[ -x dist/evenkeel ] && [ -z "$$(find Package.swift Sources playbooks po packaging docs -newer dist/evenkeel -print -quit)" ] || \
	  $(MAKE) program
	@scripts/install.sh add '$(PREFIX)' '$(DESTDIR)'

uninstall: ## Remove what `make install` has installed; settings and records stay
	@scripts/install.sh remove '$(PREFIX)' '$(DESTDIR)'

packages: release ## Build a .deb, an .rpm, a container image, a Helm chart, a krew plugin and checksums in dist/; SIGNING_KEY=FILE signs them
	@scripts/debian-packages.sh jq rpm:rpmbuild gpg:gpg openssh-client:ssh
	packaging/image.sh
	packaging/build.sh

test-installation: ## Install, use and remove the packages in dist/ on minimal systems, as root
	Tests/Lab/packages.sh

publish: ## Upload the packages in dist/ to GitHub as the release TAG=v2.0.0; it needs GH_TOKEN
	@scripts/debian-packages.sh gh:gh
	packaging/publish.sh '$(TAG)'

format: ## Format the Swift code
	swift format -i -r $(SOURCES)

lint: ## Check the Swift format, and lint all shell and Python scripts
	swift format lint --strict -r $(SOURCES)
	@scripts/debian-packages.sh shellcheck:shellcheck mypy:mypy pyflakes3:pyflakes3 python3-aiohttp
	shellcheck --external-sources --source-path=SCRIPTDIR $(SHELL_SCRIPTS)
	pyflakes3 $(PYTHON_SCRIPTS)
	mypy --strict --cache-dir .build/mypy $(PYTHON_SCRIPTS)
	scripts/reference.py --check
