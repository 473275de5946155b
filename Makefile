# Start with `make demo` or `make test`. Everything installs into this directory and the Go cache, without root.

GO        ?= go
VERSION   ?= $(shell sed -n 's/^const Release = "\(.*\)"/\1/p' doc.go)
TOOLS     := $(CURDIR)/.tools/bin
RIVALS    := bench/rival/node_modules/.installed
FUZZTIME  ?= 30s
SOAKTIME  ?= 10m
SOAKHUNT  ?= 120
SEED      ?= 1
BENCHTIME ?= 1s
BENCHPKG  ?= ./...
BENCHROWS ?= 1000000
BENCHCOUNT ?= 8
BENCHOUT  ?= .tools/bench
BENCH     ?= .
PGO       ?= cmd/assay/default.pgo

# The demo, the tests and the tools are compiled with the same flags, so that they share their compiled packages:
#   - The go command would compile every package again with the profile for each test of cmd/assay.
#   - Without paths in the objects, a clone finds what another has left in the build cache.
#   - Debug information slows the compiler. Stack traces are whole without it.
#   - Arrow imports go-json, which we never call and which is slow to optimize.
FASTFLAGS := -pgo=off -trimpath -gcflags=all=-dwarf=false -gcflags=github.com/goccy/go-json/...=-N
USERFLAGS := $(filter-out -pgo=% $(FASTFLAGS),$(shell $(GO) env GOFLAGS))
export GOFLAGS := $(USERFLAGS) $(FASTFLAGS)

# The product is a static binary, so it is tested as one. Only the race detector needs cgo.
export CGO_ENABLED ?= 0
race-servers race-packages: export CGO_ENABLED = 1

# Property tests draw the same cases in every run, so that a change is not refused by chance. `make soak` draws others.
export RAPID_SEED ?= $(SEED)

# No test may find the credentials of the machine that it runs on.
export AWS_EC2_METADATA_DISABLED := true

GOFUMPT      := $(TOOLS)/gofumpt-v0.12.0
GOLANGCI     := $(TOOLS)/golangci-lint-v2.16.0
ACTIONLINT   := $(TOOLS)/actionlint-v1.7.12
VERSITYGW    := $(TOOLS)/versitygw
GARAGE       := $(TOOLS)/garage
NFPM         := $(TOOLS)/nfpm-v2.49.2
BENCHSTAT    := $(TOOLS)/benchstat

.DEFAULT_GOAL := help
.PHONY: help build demo cluster test quick functions race lint fuzz bench bench-hospitals bench-go bench-compare profile hunt soak scale check rivals s3server fmt clean

help: ## print this list
	@awk 'BEGIN {FS = ":.*## "} /^[a-z0-9-]+:.*## / {printf "  make %-15s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: ## build the binary into bin/assay; PGO=off compiles sooner, and runs a little slower
	@mkdir -p bin
	CGO_ENABLED=0 GOFLAGS='$(USERFLAGS)' $(GO) build -pgo=$(PGO) -trimpath -ldflags "-X main.version=$(VERSION)" -o bin/assay ./cmd/assay

DIST       ?= dist
PLATFORMS  ?=
SIGNING_KEY =
DEPLOYTOOLS ?= $(CURDIR)/.tools/deploy

.PHONY: release deploy-test deploy-tools
release: $(NFPM) ## archives, deb, rpm, image, chart, SBOM and checksums of VERSION in DIST; all PLATFORMS, or such as linux/amd64; SIGNING_KEY signs
	$(GO) run ./cmd/release -version '$(VERSION)' -platforms '$(PLATFORMS)' -dist '$(DIST)' -pgo '$(PGO)' -go '$(GO)' -nfpm '$(NFPM)' \
		-signing-key '$(SIGNING_KEY)'

deploy-test: $(NFPM) deploy-tools ## build a release, and try its packages, image, chart, module and alerts (root; 3 GB)
	$(SUBMAKE) release VERSION=0.0.1-test DIST=$(DEPLOYTOOLS)/dist
	PATH="$(DEPLOYTOOLS)/conda/bin:$(DEPLOYTOOLS)/prometheus/usr/bin:$$PATH:/usr/sbin" \
		ASSAY_DEPLOY_TOOLS=$(DEPLOYTOOLS) ASSAY_NFPM=$(NFPM) $(FULLTEST) -timeout 60m -run '^TestDeploy' ./cmd/release

$(DEPLOYTOOLS)/conda/.installed:
	$(CONDA) -p $(@D) kubernetes-helm=4.2 kubernetes-server=1.34 kubernetes-client=1.34 etcd opentofu=1.11 \
		terraform-provider-aws=6.46 docker-compose
	touch $@

# The package prometheus is only unpacked, because installing it would start a server.
deploy-tools: $(DEPLOYTOOLS)/conda/.installed
	.ci/apt-install debootstrap iproute2 openssl qemu-user-static rpm systemd umoci
	cd $(DEPLOYTOOLS) && { [ -d prometheus ] || { apt-get download prometheus && dpkg -x prometheus_*.deb prometheus; }; }
	cd $(DEPLOYTOOLS) && { [ -d debian ] || { rm -rf debian.new && \
		PATH="$$PATH:/usr/sbin" debootstrap --variant=minbase bookworm debian.new > debootstrap.log && mv debian.new debian; }; }

# Without the profile and the flags of make build, so that the tests and the demo share their compiled packages.
BUILD_LIKE_TESTS = GOGC=400 $(GO) build -ldflags '-s -w -X main.version=$(VERSION)' -o $(1) ./cmd/assay

.PHONY: demo-build
demo-build:
	@echo "Building Assay. The first build takes a few minutes; later ones take seconds."
	@$(call BUILD_LIKE_TESTS,bin/assay)

demo: demo-build ## start a node with made-up hospitals and a dashboard, stay up until ^C
	@bin/assay demo

cluster: demo-build s3server ## start three nodes and an S3 server on this machine, stay up until ^C; data in .cluster
	@bin/assay cluster demo --data .cluster $$([ -x $(VERSITYGW) ] && echo --s3server $(VERSITYGW))

# Runs go test, shows its progress and its failures, and keeps its events in .tools/test. STRICT=1, as in CI, fails if a
# tool cannot be installed or an integration test is skipped.
TESTRUN    = $(GO) run ./cmd/testrun -log .tools/test/$@.json
SKIPS     ?= .ci/allowed-skips
FULLTEST   = $(TESTRUN) $(if $(STRICT),-allow-skips $(SKIPS)) $(1) -- -vet=off -count=1
# BRIEF=1, as in CI, leaves out the tests of .ci/long-tests, and `make integration` runs only what `make test` skipped.
LEAVEOUT   = $(if $(BRIEF),-skip "$$(sed -n 's/^$(1) //p' .ci/long-tests | paste -sd'|')")
REMAINING  = $(call FULLTEST,$(if $(BRIEF),-skipped-in .tools/test/test.json)) $(call LEAVEOUT,integration)
WITH_TOOLS = PATH="$$PATH:/usr/sbin" ASSAY_MYSQL_TOOLS=$(MYSQLTOOLS)
SUBMAKE    = $(MAKE) --no-print-directory
OR_SKIP    = $(if $(STRICT),,|| echo "not every tool could be installed: the tests that need one will skip")

.PHONY: integration tools downloads mariadb releases upgrade-test release-check
# Many tests wait for timers, disks and child processes, so more run at once than there are cores.
OVERLAP   ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 1)))

# RUN is a pattern of go test -run. It reaches the shell as a variable, so that make leaves its dollar signs alone.
override RUN := $(value RUN)
export RUN
# The small size leaves cases out, and RUN may name one of those.
SIZE      ?= $(if $(RUN),medium,small)
export ASSAY_TEST_SIZE = $(SIZE)
CHECKSIZE  = $(if $(filter small medium full,$(SIZE)),,$(error SIZE must be small, medium or full))
PACKAGES   = $(foreach p,$(PKG),$(if $(filter . ./%,$(p)),,./)$(p))
SELECTED   = $(CHECKSIZE)$(if $(filter full,$(SIZE)),,-short) -vet=off -p $(OVERLAP) -parallel $(OVERLAP) -timeout 40m $(if $(RUN),-run "$$RUN")
# Other targets select their tests from the log of a whole run, which a partial one must not replace.
PARTIAL    = $(if $(PKG)$(RUN)$(filter-out small,$(SIZE)),-log .tools/test/partial.json)
AS_GIVEN   = SIZE=$(SIZE)$(if $(filter-out 1,$(SEED)), SEED=$(SEED))

test: ## the short tests of every part, or of PKG=./raft/... and RUN=TestName; needs only Go
	@$(TESTRUN) $(PARTIAL) -make 'make test $(AS_GIVEN)' -- $(SELECTED) $(or $(PACKAGES),./...) $(TESTFLAGS)

# The short tests create and sync many small files, which costs much less in memory. Those about disks bring their own.
ROOMY_SHM = $(shell df -Pk /dev/shm 2> /dev/null | awk '$$4 > 4000000 {print $$6}')
NOEXEC    = $(shell grep -s ' /dev/shm .*noexec' /proc/mounts)
test test-medium stress: export TMPDIR := $(or $(TMPDIR),$(if $(NOEXEC),,$(filter /dev/shm,$(ROOMY_SHM))),/tmp)

# The compiler, the linker and the small tests spend about a tenth less time if they collect garbage less often. A node
# obeys GOGC instead of pacing the collector itself, so the other sizes do not set it.
ifeq ($(SIZE),small)
test stress: export GOGC ?= 400
endif

.PHONY: test-medium stress
test-medium race-packages: SIZE = medium
test-medium: ## the tests that the last whole make test ran at their small size, at their medium one
	@$(TESTRUN) -small-in .tools/test/test.json -make 'make test $(AS_GIVEN)' -- $(SELECTED) $(call LEAVEOUT,medium)

COUNT ?= 5
BUSY  ?= $(shell getconf _NPROCESSORS_ONLN)
# Packages whose code or tests wait for a clock, a goroutine or a process.
TIMEDPKG = $$(git grep -lE 'time\.(Sleep|After|NewTi|Tick)|With(Timeout|Deadline)|synctest|exec\.Command|go func|\.Go\(' '*.go' | \
	sed 's|\(.*\)/.*|./\1|' | grep -v /testdata/ | sort -u)

stress: ## repeat the short tests with clocks or processes (or PKG, RUN) COUNT times beside BUSY processes, and list failures
	@$(TESTRUN) -busy $(BUSY) -make 'make stress COUNT=$(COUNT) $(AS_GIVEN)' -- $(SELECTED) -timeout 0 -count=$(COUNT) $(or $(PACKAGES),$(TIMEDPKG))

integration: ## every test at full size, with outside servers, drivers, rivals and a browser; installs 3 GB
	@$(SUBMAKE) -k tools $(OR_SKIP)
	$(WITH_TOOLS) $(REMAINING) -parallel $(OVERLAP) -timeout 50m $(if $(BRIEF),,./...)
	@if [ -n "$(STRICT)" ] || { command -v npm > /dev/null && [ -n "$$(http/ui/test/browser.sh)" ]; }; then $(SUBMAKE) e2e; \
	else echo "Skipped: the console's browser tests need npm and Chromium"; fi

tools: downloads releases $(VERSITYGW)

downloads: mariadb chromium drivers $(RIVALS) $(GARAGE) .tools/servers
	.ci/apt-install curl e2fsprogs iproute2 oathtool openssh-client python3 python3-aiosmtpd zbar-tools

.tools/servers:
	.ci/apt-unpack $@ haproxy nginx openssh-server

mariadb:
	.ci/apt-install mariadb-server-core mariadb-client

# By commit: 0.1 is dd5cbab, 0.2 is 4f39800, 0.3 is c01a61c, 0.4 is e1ae121c, 0.5 is 4329467d, and 0.6 is 2e20d272.
# Each takes minutes to compile, so BRIEF=1 leaves out the tests that need one.
RELEASES ?= $(if $(BRIEF),,c01a61c 4329467d 2e20d272)
releases: $(RELEASES:%=.tools/releases/%/assay)

# Built like the tests, so that the Go cache has most dependencies. A recording of its data may need a failpoint.
.tools/releases/%/assay:
	mkdir -p $(@D)/source && git archive -o $(@D)/source.tar $* && tar -xf $(@D)/source.tar -C $(@D)/source
	cd $(@D)/source && $(GO) build -tags failpoint -ldflags '-s -w -X main.version=$*' -o ../assay ./cmd/assay
	rm -r $(@D)/source $(@D)/source.tar

upgrade-test: releases ## build RELEASES from git, and roll three nodes from the last one under load, and back
	$(FULLTEST) -timeout 20m -run '^TestUpgrade' ./cmd/assay

release-check: ## the steps of .ci/release-steps that have not passed at this commit; STEP=name runs just that one
	@.ci/release-check $(STEP)

.PHONY: release-status full-packages full-commands
release-status: ## which steps of release-check have passed, and at which commit
	@.ci/release-check --status

# The Go tests of `make integration`, without those of upgrade-test, clients, engines and deploy-test.
full-packages: tools
	$(WITH_TOOLS) $(FULLTEST) -parallel $(OVERLAP) -timeout 50m -skip '^TestDeploy' $$($(GO) list ./... | grep -v '/cmd/assay$$')

full-commands: tools
	$(WITH_TOOLS) $(FULLTEST) -parallel $(OVERLAP) -timeout 90m -skip '^Test(Upgrade|MySQL(Clients|Tools)|DocsClients|Engines)' ./cmd/assay

.tools/release-skips: .ci/allowed-skips
	mkdir -p .tools && sed '/\[release-check]/,/^$$/d' $< > $@

quick: ## the short tests of packages changed since BASE (default HEAD), plus the layout and docs checks
	@.ci/quick $(BASE)

MYSQLTOOLS ?= $(CURDIR)/.tools/mysql
SUPERSET   ?= $(CURDIR)/.tools/superset
IBIS       ?= $(CURDIR)/.tools/ibis
SNIPPETS   ?= $(CURDIR)/.tools/clients
CONDA      := micromamba create -q -y --no-pyc --override-channels -c conda-forge

.PHONY: clients mysql-drivers drivers
drivers: mariadb $(MYSQLTOOLS)/conda/.installed
	.ci/apt-install libmariadb-java $$(command -v javac > /dev/null || echo default-jdk-headless)
	cd cmd/assay/testdata/mysql && \
		{ [ -d node_modules/mysql2 ] || npm install --no-package-lock --no-audit --no-fund --loglevel=error; }

$(MYSQLTOOLS)/conda/.installed:
	$(CONDA) -p $(@D) mysql-client=9.6 mysql-connector-odbc=9.6 unixodbc r-rmariadb=1.3 r-dbplyr=2 \
		pandas=3 sqlalchemy=2.0 mysqlclient=2.2 pyodbc=5
	touch $@

mysql-drivers: ## install and test eight MySQL clients and mariadb-dump (2 GB; needs micromamba, and root for apt-get)
	@$(SUBMAKE) -k drivers $(OR_SKIP)
	ASSAY_MYSQL_TOOLS=$(MYSQLTOOLS) $(FULLTEST) -timeout 90m -run 'TestMySQL(Clients|Tools)' ./cmd/assay

clients: ## mysql-drivers with a real Superset and Ibis, and the snippets of docs/clients.md (4 GB more)
	[ -x $(SUPERSET)/bin/superset ] || $(CONDA) -p $(SUPERSET) \
		superset=4.1.2 mysqlclient 'flask-limiter<3.12' 'marshmallow<4' 'setuptools<80'
	[ -x $(SNIPPETS)/bin/duckdb ] || $(CONDA) -p $(SNIPPETS) python=3.12 polars r-base nodejs duckdb-cli
	$(IBIS)/bin/python -c 'import matplotlib' 2> /dev/null || $(CONDA) -p $(IBIS) \
		python=3.13 ibis-framework-core=12 mysqlclient=2.2 pyarrow pyarrow-hotfix pandas rich matplotlib-base
	ASSAY_SUPERSET=$(SUPERSET) ASSAY_IBIS=$(IBIS) $(SUBMAKE) mysql-drivers
	[ -d $(MYSQLTOOLS)/conda/lib/R/library/arrow ] || $(subst create,install,$(CONDA)) -p $(MYSQLTOOLS)/conda \
		r-arrow r-httr2 r-jsonlite
	ASSAY_R=$(MYSQLTOOLS)/conda ASSAY_IBIS=$(IBIS) PATH="$(SNIPPETS)/bin:$$PATH" \
		$(FULLTEST) -run TestDocsClients ./cmd/assay

CONSOLE := http/ui/node_modules/.installed

.PHONY: console console-test e2e chromium screenshots
console: $(CONSOLE) ## format and bundle the web console into http/ui/dist
	cd http/ui && npm run --silent build

console-test: $(CONSOLE)
	cd http/ui && npm test

e2e: $(CONSOLE) ## walk through the console in Chromium, against three nodes
	$(call BUILD_LIKE_TESTS,.tools/e2e/assay)
	cd http/ui && npm run --silent e2e

chromium:
	[ -n "$$(http/ui/test/browser.sh)" ] || .ci/apt-install chromium-headless-shell fonts-dejavu-core

screenshots: ## renew the pictures in the README
	ASSAY_E2E_SHOTS=1 $(SUBMAKE) e2e
	cp .tools/e2e/readme/*.png docs/images

$(CONSOLE): http/ui/package-lock.json
	cd http/ui && npm ci --no-audit --no-fund --loglevel=error && touch node_modules/.installed

# Packages that share memory between goroutines. This excludes packages whose tests start no goroutines.
RACEPKG = $$($(GO) list -f '{{$$p := .ImportPath}}{{range .Imports}}{{if or (eq . "sync") (eq . "sync/atomic") (eq . "golang.org/x/sync/errgroup")}}{{$$p}}{{"\n"}}{{end}}{{end}}' ./... | sort -u | grep -v -e /cmd/ -e /bench/datagen -e /bench/engine -e /kernel/aggregate -e /ingest/convert -e /storage/expr) ./planner/operator/pipeline
# With BRIEF=1, only those whose subject is concurrency, and no clusters of processes.
BRIEFRACE = ingest/inbox node/gossip node/mirror node/peer node/repair planner/admission planner/operator/pipeline \
	planner/resultcache planner/scatter raft/catalog raft/consensus raft/groupcommit storage storage/rangecache

# Servers that the tests start are the test binary itself. Their reports go to files, because a test of faults would
# take a server that stops on a race for one more fault.
RACELOGS = $(CURDIR)/.tools/race
RACECLUSTERS = ^Test(MySQL|MySQLQueryNode|ClusterSurvivesItsLeader|ClusterSignIn|SessionOnEveryNode|ReleaseData|API)$$

.PHONY: race-packages race-servers
race: ## the race detector on concurrent packages, the MySQL server and clusters of processes
	@rm -rf $(RACELOGS) && mkdir -p $(RACELOGS)
	@GORACE='log_path=$(RACELOGS)/report atexit_sleep_ms=0' $(SUBMAKE) $(if $(BRIEF),,race-servers) race-packages; status=$$?; \
	if [ -n "$$(ls $(RACELOGS))" ]; then cat $(RACELOGS)/*; exit 1; fi; exit $$status

race-servers:
	$(FULLTEST) -race -parallel $(OVERLAP) -timeout 20m -run '$(RACECLUSTERS)' ./cmd/assay

# Package node alone takes over 20 minutes under the detector on two cores.
race-packages:
	$(TESTRUN) -- -race -short -vet=off -count=1 $(call LEAVEOUT,race) -timeout $(if $(BRIEF),20m,60m) $(if $(BRIEF),$(BRIEFRACE:%=./%),$(RACEPKG))

lint: $(GOFUMPT) $(GOLANGCI) $(ACTIONLINT) console-test ## gofumpt, golangci-lint (with vet and staticcheck), actionlint and the console's checks
	@bad=$$(git ls-files '*.go' | xargs $(GOFUMPT) -l); if [ -n "$$bad" ]; then echo "gofumpt would change:"; echo "$$bad"; exit 1; fi
	$(GOLANGCI) run
	$(ACTIONLINT)
	CGO_ENABLED=0 GOARCH=arm64 $(GO) build $$(git ls-files '*_amd64.go' | sed 's|\(.*\)/.*|./\1|' | sort -u) # their portable twins

fmt: $(GOFUMPT) ## format the code
	@git ls-files '*.go' | xargs $(GOFUMPT) -w

fuzz: ## run every fuzz target for FUZZTIME (30s) each
	@set -e; for f in $$(grep -rlE '^func Fuzz[A-Z]' --include='*_test.go' .); do \
	  for t in $$(grep -oE '^func Fuzz[A-Za-z0-9_]+' $$f | sed 's/func //'); do \
	    echo "== $$t in $$(dirname $$f)"; $(GO) test -run '^$$' -fuzz "^$$t$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 50x ./$$(dirname $$f); \
	  done; done

bench: build rivals ## a small benchmark against DuckDB and ClickHouse (BENCHROWS, BENCHFLAGS); results go to BENCHOUT
	bin/assay bench rivals --track all --rows $(BENCHROWS) --out $(BENCHOUT) $(BENCHFLAGS)
	bin/assay bench rivals --track own --cold --runs 1 --rows $(BENCHROWS)
	bin/assay bench hunt --only speed --seed $(SEED) --tables 4 --shrink 0

bench-hospitals: build rivals ## 2,000 hospitals and 32 analysts on one node (BENCHFLAGS); takes 20 to 30 minutes; results go to BENCHOUT
	bin/assay bench rivals --track hospitals --out $(BENCHOUT) $(BENCHFLAGS)

profile: build rivals ## record the CPU profile that guides the compiler in make build; takes 7 to 15 minutes
	bench/profile.sh bin/assay cmd/assay/default.pgo

scale: build $(VERSITYGW) ## measure the costs that bench scale ships (SCALEFLAGS); takes up to an hour and rewrites bench/SCALE.md
	bin/assay bench scale --measure --out bench/results/scale.json --page bench/SCALE.md --s3server $(VERSITYGW) $(SCALEFLAGS)

bench-go: ## Go benchmarks of every kernel and path (BENCHTIME, BENCHPKG)
	$(GO) test -run '^$$' -bench . -benchmem -benchtime $(BENCHTIME) $(BENCHPKG)

bench-compare: $(BENCHSTAT) ## compare Go benchmarks of BASE=rev and the working tree (BENCHPKG, BENCH, BENCHTIME, BENCHCOUNT)
	@test -n "$(BASE)" || { echo "usage: make bench-compare BASE=main~1 BENCHPKG=./storage/kernel/..."; exit 2; }
	GO="$(GO)" BENCHSTAT=$(BENCHSTAT) BENCHTIME=$(BENCHTIME) BENCHCOUNT=$(BENCHCOUNT) BENCH='$(BENCH)' bench/compare.sh "$(BASE)" $(BENCHPKG)

.PHONY: reference
reference: ## regenerate the pages of commands, load options, settings, metrics, system tables and error codes
	$(GO) test -pgo=off -vet=off -count=1 -run '^TestReferencePages$$' ./cmd/assay -rewrite-reference

functions: ## regenerate docs/functions.md
	$(GO) test -count=1 -run TestFunctionPage ./bench/conformance -fill

hunt: rivals ## compare random queries with DuckDB for 2 minutes (SEED, HUNTFLAGS); each mismatch becomes a test
	$(call BUILD_LIKE_TESTS,.tools/hunt/assay)
	.tools/hunt/assay bench hunt --only results --seed $(SEED) --out bench/hunt/testdata $(HUNTFLAGS)

.PHONY: soak-faults soak-properties soak-hunt
soak: ## the next three, one after the other; takes hours
	@$(SUBMAKE) soak-faults
	@$(SUBMAKE) soak-properties
	@$(SUBMAKE) soak-hunt

# Tests that follow SOAKTIME, and tests of faults that have one size.
FAULTTESTS    = testtier\.Soak|^func Test\w*(Histories|RandomConventions|Kill|PowerCut)
PROPERTYTESTS = rapid\.Check|Getenv\("RAPID_SEED"\)|Getenv\("ASSAY_SEED"\).*"random"

soak-faults: s3server rivals ## long fault tests, each for SOAKTIME (10m) or its share of rounds; cluster faults and power cuts need root
	@$(SUBMAKE) releases $(OR_SKIP)
	ASSAY_SOAK=$(SOAKTIME) ASSAY_VERSITYGW=$$([ -x $(VERSITYGW) ] && echo $(VERSITYGW)) \
		$(TESTRUN) -using '$(FAULTTESTS)' -- -vet=off -count=1 -parallel $(OVERLAP) -timeout 0

soak-properties: ## the property tests with new seeds, and 2,000 cases of each
	$(WITH_TOOLS) ASSAY_SEED=random RAPID_SEED=$$(date +%s) RAPID_CHECKS=2000 \
		$(TESTRUN) -using '$(PROPERTYTESTS)' -- -vet=off -count=1 -timeout 0

soak-hunt: ## a hunt of SOAKHUNT (120) minutes from a new seed, which must reach every fast path
	$(SUBMAKE) hunt SEED=$$(date +%s) HUNTFLAGS='--minutes $(SOAKHUNT) --all-ways $(HUNTFLAGS)'

ENGINES ?= $(CURDIR)/.tools/engines

.PHONY: engines
engines: rivals $(VERSITYGW) $(ENGINES)/.installed ## read the mirror and its catalog with Spark, Trino and PyIceberg, too, attach what they write, and confirm Athena's dialect; installs 3 GB with micromamba
	ASSAY_ENGINES=$(ENGINES) $(FULLTEST) -timeout 30m -run '^TestEngines' ./cmd/assay

$(ENGINES)/.installed:
	$(CONDA) -p $(@D) pyspark=4.1 pyiceberg=0.11 pyarrow trino-server=434
	touch $@

check: ## what CI runs: test, test-medium, lint, race and integration, with STRICT=1 and BRIEF=1
	.ci/run

rivals: ## DuckDB and ClickHouse from npm for the comparison tests (skipped without npm)
	@if command -v npm >/dev/null 2>&1 && [ -f bench/rival/package-lock.json ]; then $(SUBMAKE) $(RIVALS); \
	else echo "npm is not here: tests that compare with DuckDB and ClickHouse will skip"; fi

$(RIVALS): bench/rival/package-lock.json
	cd bench/rival && npm install --no-save --no-audit --no-fund --loglevel=error && touch node_modules/.installed

s3server: ## the S3 server that the object-store tests talk to
	@[ -x $(VERSITYGW) ] || $(SUBMAKE) $(VERSITYGW) || echo "versitygw could not be built: tests against a real S3 server will skip"

$(GARAGE):
	micromamba create -q -y -p $(CURDIR)/.tools/garage --override-channels -c conda-forge garage=2.2.0
	mkdir -p $(TOOLS) && ln -sf ../garage/bin/garage $@

$(VERSITYGW):
	GOBIN=$(TOOLS) GOGC=400 $(GO) install github.com/versity/versitygw/cmd/versitygw@v1.12.0

$(BENCHSTAT):
	GOBIN=$(TOOLS) GOGC=400 $(GO) install golang.org/x/perf/cmd/benchstat@v0.0.0-20260908200009-22c9c6c9d4da

$(NFPM):
	GOBIN=$(TOOLS) GOGC=400 $(GO) install github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.2 && mv $(TOOLS)/nfpm $@

$(GOFUMPT):
	GOBIN=$(TOOLS) GOGC=400 $(GO) install mvdan.cc/gofumpt@v0.12.0 && mv $(TOOLS)/gofumpt $@

$(GOLANGCI):
	GOBIN=$(TOOLS) GOGC=400 $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0 && mv $(TOOLS)/golangci-lint $@

$(ACTIONLINT):
	GOBIN=$(TOOLS) GOGC=400 $(GO) install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 && mv $(TOOLS)/actionlint $@

clean: ## remove build output and demo data
	rm -rf bin dist demo-data .cluster .tools/base .tools/compare
