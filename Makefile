# Smeshery. `make help` lists the targets.
SHELL := /bin/bash
.DEFAULT_GOAL := help

BUILD   := $(CURDIR)/.build
BIN     := $(CURDIR)/bin
GO      ?= go
# With the same flags everywhere, builds, tests and linters share their compiled packages. Leaving out the data for
# debuggers shortens compiling and linking; stack traces and profiles do not need it. For Delve, pass GOFLAGS=-trimpath.
GOFLAGS ?= -buildvcs=false -trimpath -gcflags=all=-dwarf=false
export GOFLAGS
export GOTOOLCHAIN := local
# With less garbage collection, the compiler and the linker need less processor time. The limit is for small machines.
THRIFTY := GOGC=400 GOMEMLIMIT=1500MiB

# Versions of tools, pinned in this one place.
GOLANGCI_VERSION := v2.15.0
GOVULNCHECK_VERSION := v1.11.0
BUF_VERSION := v1.66.0
HELM := helm.sh/helm/v3/cmd/helm@v3.22.0
CONTROLLER_GEN := sigs.k8s.io/controller-tools/cmd/controller-gen@v0.22.0
KIND := sigs.k8s.io/kind@v0.33.0
CLOUDNATIVE_PG := github.com/cloudnative-pg/cloudnative-pg@v1.30.2
export KUBE_ROUTER := github.com/cloudnativelabs/kube-router/v2/cmd/kube-router@v2.1.0
ETCD := etcd=go.etcd.io/etcd/server/v3@v3.6.17
CONTROL_PLANE := kube-apiserver:kubernetes-server=1.34 kube-scheduler:kubernetes-server=1.34 kube-controller-manager:kubernetes-server=1.34
SYFT := syft:syft=1.44
GORELEASER := goreleaser:goreleaser=2.11
ACTIONLINT := actionlint:actionlint=1.7.12
MERMAID_VERSION := 11.12.0

# What the generators and the slices need beyond the packages of scripts/setup.
PROTOC_PACKAGES := protobuf-compiler libprotobuf-dev
TEST_PACKAGES := $(PROTOC_PACKAGES) ocl-icd-libopencl1 pocl-opencl-icd prometheus prometheus-alertmanager pgbouncer iproute2 nftables jq openssl zstd exfatprogs exfat-fuse

# It also reads a clone that belongs to another user.
GIT     := GIT_CEILING_DIRECTORIES=$(abspath $(CURDIR)/..) git -c safe.directory=$(CURDIR)
# What the program says of itself; without git, internal/platform/version finds out more.
VERSION := github.com/smeshery/smeshery/internal/platform/version
LDFLAGS  = -X $(VERSION).linkedCommit=$(shell $(GIT) describe --always --abbrev=40 --exclude='*' --dirty=+modified 2>/dev/null) \
           -X $(VERSION).linkedRelease=$(shell $(GIT) describe --tags --exact-match 2>/dev/null)

# How long each fuzz target runs under `make fuzz`.
FUZZTIME ?= 60s
# How many packages `make test` tests at once. Many tests wait for servers, so that is more than the cores.
TEST_JOBS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 4)))
# What `make replay` replays.
RECORDING ?= testdata/recordings/fastnet-hare3-atx1
# More flags for `make run`, such as RUNFLAGS='--identities 100'.
RUNFLAGS  ?=

.PHONY: help setup browser screenshots build libpost run testnet interop replay test check vectors fuzz lint vuln fmt bench conformance generate verify clean
.PHONY: images sbom chart-test kind kind-status last-release-programs kind-test kind-soak kind-datacenter kind-down operator operator-generate operator-test operator-scale

##@ Building and running

help: ## show the targets
	@awk -F':.*## ' '/^##@ /{printf "%s%s\n", groups++ ? "\n" : "", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## /{printf "  %-22s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: run-setup
run-setup: ## install what building and running need
	@scripts/setup

build: run-setup ## build bin/smeshery
	@mkdir -p $(BIN)
	@$(THRIFTY) scripts/compile ./cmd/smeshery
	@$(THRIFTY) $(GO) build -ldflags "$(LDFLAGS)" -o $(BIN)/smeshery ./cmd/smeshery

.PHONY: cross
cross: ## build for GOOS and GOARCH with the C compiler CC; see docs/operations/platforms.md
	CGO_ENABLED=$(if $(filter default,$(origin CC)),0,1) $(GO) build -ldflags "$(LDFLAGS)" \
		-o $(BIN)/$$($(GO) env GOOS)-$$($(GO) env GOARCH)/ ./cmd/smeshery

libpost: run-setup ## build bin/libpost.so and libpost.a, the PoST engine for programs in C
	@scripts/libpost $(BIN)

run: build ## run a whole network in one process; again to go on
	@$(BIN)/smeshery standalone --data-dir $(BUILD)/run $(RUNFLAGS)

testnet: build ## run a network of six nodes
	@$(BIN)/smeshery testnet --data-dir $(BUILD)/testnet $(RUNFLAGS)

replay: build ## replay a recorded network through the node, with its own Postgres
	$(BIN)/smeshery network replay --data-dir $(BUILD)/replay $(RECORDING)

clean: ## remove what was built and run
	rm -rf $(BIN) $(BUILD)

##@ Images and releases

.PHONY: image-programs images-push images-test
image-programs images images-test: export GO_LDFLAGS = $(LDFLAGS)

# For make kind, the programs are compiled outside of Docker, where Go's cache makes that faster.
image-programs: run-setup
	@scripts/setup cmake g++ patch
	@deploy/images/randomx
	@for program in static dynamic operator; do deploy/images/compile $$program $(BUILD)/images/programs/$$program || exit; done

images: $(if $(PREBUILT),image-programs) ## build the container images; needs only Docker; see deploy/images
	@deploy/images/build

images-push: ## build them, push them to REGISTRY, and write the chart's values to .build/images.yaml
	@deploy/images/push

images-test: build images ## run the images, in an emulator if ARCH is not this machine's
	@deploy/images/test

sbom: images ## list what they contain
	@scripts/conda-tools $(SYFT)
	@deploy/images/sbom

# A snapshot is for this machine's architecture; IMAGES=false leaves out the images, which need Docker.
.PHONY: release-tools snapshot snapshot-test release lint-workflows
snapshot snapshot-test release: export PATH := $(PATH):$(BUILD)/tools
snapshot snapshot-test release: export REGISTRY ?= ghcr.io/smeshery
snapshot release: export PROGRAM_LDFLAGS = $(LDFLAGS)
snapshot release: export NEXT = $(shell sed -n 's/^const next = "v\(.*\)"/\1/p' internal/platform/version/version.go)
snapshot: export ARCHES ?= $(shell $(GO) env GOARCH)
release: export ARCHES ?= amd64 arm64

release-tools:
	@scripts/setup $(foreach a,$(filter-out $(shell $(GO) env GOARCH),$(ARCHES)),crossbuild-essential-$(a))
	@scripts/kubernetes-tools $(HELM)
	@scripts/conda-tools $(GORELEASER)

snapshot: release-tools ## build archives, packages, images and charts as a release would; see docs/releasing.md
	goreleaser release --clean --snapshot

snapshot-test: snapshot ## check them, and install the Debian package in a temporary system; needs root
	@scripts/setup jq iproute2 mmdebstrap
	@deploy/release/test

release: release-tools ## build them from a tag, push the images, and draft a release on GitHub
	@tag=$$($(GIT) describe --tags --exact-match) && deploy/release/notes "$${tag#v}" >$(BUILD)/notes.md
	goreleaser release --clean --release-notes $(BUILD)/notes.md

##@ Kubernetes

kind: build image-programs ## run a network of six nodes in Kubernetes; see deploy/kind
	@scripts/setup jq
	@scripts/kubernetes-tools $(HELM) $(KIND)
	@deploy/kind/up

kind-status: ## show and compare its nodes
	@deploy/kind/status

# A target sets EARLIER to the version of a release if it needs that one instead of the last.
EARLIER :=
LAST_LDFLAGS = -X $(VERSION).linkedCommit=$$(scripts/last-release commit $(EARLIER)) \
	-X $(VERSION).linkedRelease=v$$(scripts/last-release version $(EARLIER))

# The last release is built by its own Makefile. The two trees share Go's cache and RandomX.
last-release-programs: image-programs
	@tree=$$(scripts/last-release tree) && mkdir -p "$$tree/.build" && ln -sfn $(BUILD)/randomx "$$tree/.build/randomx" && \
	$(MAKE) --no-print-directory -C "$$tree" image-programs LDFLAGS="$(LAST_LDFLAGS)"

# The scenario upgrade needs nodes that were installed with the last release.
UPGRADE = $(filter upgrade,$(or $(SCENARIOS),upgrade))
kind-test: export FROM_RELEASE = $(UPGRADE)
kind-test: $(if $(UPGRADE),last-release-programs) kind ## upgrade nodes from the last release, kill and reinstall them, import a directory, follow a tutorial
	@deploy/kind/test $(filter upgrade,$(SCENARIOS)) $(filter-out upgrade,$(SCENARIOS))

kind-soak: kind ## take its Kubernetes nodes and servers away, and connect from outside
	@deploy/kind/test isolation resources drain kubernetes-node servers restore-database restore keys-volume post-service peers

kind-datacenter: build image-programs ## in a new cluster, follow an Identity of a node with external servers
	@scripts/setup jq
	@scripts/kubernetes-tools $(HELM) $(KIND) cloudnative-pg=$(subst @,/cmd/manager@,$(CLOUDNATIVE_PG))
	@deploy/kind/datacenter $(CLOUDNATIVE_PG)

.PHONY: kind-registry
kind-registry: image-programs ## in a new cluster, install a node from a registry that has the images and the chart
	@scripts/setup curl jq
	@scripts/kubernetes-tools $(HELM) $(KIND)
	@deploy/kind/registry/test

kind-down: ## delete its cluster
	@deploy/kind/down

chart-test: build ## test the Helm charts without a cluster
	@scripts/kubernetes-tools $(HELM)
	PATH="$$PATH:$(BUILD)/tools" $(GO) test -vet=off -count=1 -tags helm ./deploy/helm

operator: run-setup ## build bin/smeshery-operator
	$(GO) build -C services/operator -o $(BIN)/smeshery-operator

operator-generate: ## rewrite what is derived from the types of the operator's resources
	@scripts/kubernetes-tools $(CONTROLLER_GEN)
	cd services/operator && PATH="$(BUILD)/tools:$$PATH" controller-gen object crd paths=./api/... output:crd:dir=../../deploy/helm/smeshery/crds

OPERATOR_TEST = PATH="$$PATH:$(BUILD)/tools" $(GO) test -C services/operator -count=1 -timeout 60m -vet=off -v -tags kubernetes ./test

operator-test: setup build operator ## test the operator with a real API server, node and workers
	@scripts/kubernetes-tools $(HELM) $(ETCD)
	@scripts/conda-tools $(CONTROL_PLANE)
	$(OPERATOR_TEST)

operator-scale: setup build operator ## measure the operator with 10,000 identities on 1,000 simulated Kubernetes nodes
	@scripts/kubernetes-tools $(HELM) $(ETCD)
	@scripts/conda-tools $(CONTROL_PLANE)
	$(OPERATOR_TEST) -run '^$$' -bench Scale -benchtime 1x

##@ Before each commit

# make lint vets all modules.
TEST := $(GO) test -vet=off -timeout 40m
# The end of a test's name says what runs it; see docs/development/testing.md. With -short, the simulation runs 5
# networks instead of all, and tests with _Largest are skipped.
NOT_ON_BARE_MACHINES := _AsRoot|_WithTools
QUICK := -short -skip '$(NOT_ON_BARE_MACHINES)|_Integration'
# The longest ones start first.
WITH_IO := ./app/cli/... ./app/node ./services/... ./app/... ./internal/... ./deploy/... ./tools/...
# The packages with I/O, except for some.
except = $$($(GO) list $(WITH_IO) | grep -vxF "$$($(GO) list $(1))")
# The packages that have a test with this in its name, except for those that have a target of their own.
with-tests = $$(grep -rlE --include='*_test.go' --exclude-dir={operator,tutorials,replicas,farm,storage,faults} '^func Test.*($(1))' \
	app deploy internal pkg services test tools | sed 's|^|./|; s|/[^/]*$$||' | sort -u)
NO_DEADLINES := ./internal/testutil/... ./services/gossip/internal/syncing ./services/activation/internal/scheduler/schedules \
	./app/config ./tools/... ./internal/poet/roundstore ./app/launch ./app/history/... ./app/gospacemesh ./pkg/...
LIVE := ^TestStandalone_FourEpochs$$

# These tests see only the programs of a bare machine, and no driver of OpenCL. So their result is the same on a
# machine that has more.
CONFINED_TEST := $(THRIFTY) $(TEST) -exec "env 'PATH=$(BUILD)/path' OCL_ICD_VENDORS=/nonexistent"

.PHONY: test-path test-compile test-services test-live test-pure test-integration
test-path:
	@scripts/confine $(BUILD)/path

# The live network mostly waits for layers. Tests without short deadlines use the time that it leaves.
test: run-setup ## run the unit and service tests, and one live network; needs only what make run needs
	@scripts/checks run test test-compile test-services test-live+test-pure

test-compile:
	@$(THRIFTY) scripts/compile -test $(WITH_IO) ./pkg/... ./test/e2e/system ./cmd/smeshery
	@cd services/operator && $(THRIFTY) ../../scripts/compile -test ./...
test-services: test-path
	@$(CONFINED_TEST) -p $(TEST_JOBS) $(QUICK) $(call except,$(NO_DEADLINES))
test-live: test-path
	@$(CONFINED_TEST) -run '$(LIVE)' ./test/e2e/system
test-pure: test-path
	@failed=0; \
	nice -n 19 env $(CONFINED_TEST) $(QUICK) $(NO_DEADLINES) || failed=1; \
	cd services/operator && nice -n 19 env $(CONFINED_TEST) ./... && exit $$failed

test-integration: run-setup test-path ## run the tests of whole nodes and the long models; needs only what make run needs
	@$(CONFINED_TEST) -p $(TEST_JOBS) -short -run _Integration -skip '$(NOT_ON_BARE_MACHINES)' $(call with-tests,_Integration)

check: fmt lint compatibility test ## what a commit must pass

.PHONY: test-changed
test-changed: BASE ?= origin/main
test-changed: ## run the tests and slices that belong to the paths changed since the commit BASE; slices need root
	@targets=$$(scripts/checks changed "$(BASE)") || exit; \
	echo "test-changed: the changes since $(BASE) select:" $${targets:-nothing}; \
	[[ -z $$targets ]] || scripts/checks run changed $$targets

# Even after a breaking upgrade, streams and tables have messages of the last release, and its workers may still run.
BUF_FLAGS_breaking := --config api/buf.lasting.yaml
.PHONY: compatibility
compatibility: run-setup ## compare messages, schemas, settings and resources with the last release
	@tree=$$(scripts/last-release tree) && scripts/buf $(BUF_VERSION) breaking api --against "$$tree/api" \
		$(BUF_FLAGS_$(shell scripts/last-release upgrade))
	$(GO) test -vet=off -count=1 -tags history ./internal/testutil/compatibility

lint: run-setup ## the architecture's rules, buf, golangci-lint with vet, dead code
	$(GO) test -vet=off ./internal/testutil/lint
	@scripts/buf $(BUF_VERSION) lint api
	@scripts/golangci $(GOLANGCI_VERSION)
	@scripts/deadcode

fmt: ## format the sources
	@gofmt -l -w $$($(GIT) ls-files -co --exclude-standard '*.go')

generate: operator-generate ## rewrite generated files
	@scripts/setup $(PROTOC_PACKAGES)
	$(GO) generate ./...

verify: generate ## fail if generated files are stale
	@$(GIT) diff --exit-code -- . ':!*go.work.sum' # downloads extend those

##@ Slow checks

# The slow checks. Each slice installs what it needs, and should end within 25 minutes on two cores.
.PHONY: test-all $(shell scripts/checks list) system-test-first system-test-second
test-all: ## run all slices, or those in SLICES, and print a table; again to resume; needs root and Docker
	@scripts/checks all $(SLICES)

NEEDS_MICROMAMBA = command -v micromamba >/dev/null || { echo "setup: install micromamba, which provides a newer Postgres" >&2; exit 1; }
slice-extended: setup vectors ## tests of whole programs, all simulations, and tests with root, tools or the largest objects
	@$(NEEDS_MICROMAMBA)
	$(TEST) -count=1 ./cmd/... ./internal/testutil/simulation ./test/bench/... ./test/e2e/harness ./test/interop
	$(TEST) -count=1 -run '_AsRoot|_WithTools' $(call with-tests,_AsRoot|_WithTools)
	$(TEST) -count=1 -p 1 -run _Largest $(call with-tests,_Largest)

slice-system: browser ## the system tests, which inject faults into live networks
	@$(MAKE) --no-print-directory --jobs 2 --keep-going system-test-first system-test-second

# System tests mostly wait for layers, so two halves run side by side. Those that need most of the CPU are in the first.
HALF := ^Test(Testnet|Sync|Replay|Attacked|Console|Split|Post|SlowDisk)
system-test-first:
	$(TEST) -count=1 -run '$(HALF)' ./test/e2e/system
system-test-second:
	$(TEST) -count=1 -skip '$(HALF)|$(LIVE)|_WithTools' ./test/e2e/system

# Each commit draws other sequences.
slice-accidents: SEED ?= 0x$(shell $(GIT) rev-parse --short=8 HEAD 2>/dev/null || echo 1)
slice-accidents: run-setup ## draw accidents for whole nodes, and look for proofs of malfeasance; ROUNDS of ten sequences
	@$(NEEDS_MICROMAMBA)
	$(TEST) -count=1 -timeout 0 -v -parallel 3 ./test/e2e/chaos -rounds $(or $(ROUNDS),2) -seed $(SEED)

DIFFERENTIAL = rm -rf $(BUILD)/differential && mkdir -p $(BUILD)/differential && \
	$(TEST) -count=1 -artifacts -outputdir $(BUILD)/differential ./test/e2e/differential
slice-differential: run-setup ## send unusual objects to whole nodes, and compare with the recorded verdicts of go-spacemesh
	$(DIFFERENTIAL)

slice-farm: SEED ?= 0x$(shell $(GIT) rev-parse --short=8 HEAD 2>/dev/null || echo 1)
slice-farm: setup ## draw accidents for disks, follow all advice, and look for lost labels
	$(TEST) -count=1 -v ./internal/farm/inventory ./test/e2e/farm
	$(TEST) -count=1 -v -parallel 5 ./test/e2e/storage -seed $(SEED)

slice-faults: setup ## inject single faults into whole nodes, and check that the status names each cause
	$(TEST) -count=1 -v -parallel 13 ./test/e2e/faults

BUILD_LAST_RELEASE = tree=$$(scripts/last-release tree $(EARLIER)) && \
	$(THRIFTY) $(MAKE) --no-print-directory -C "$$tree" build LDFLAGS="$(LAST_LDFLAGS)"
slice-strangers: EARLIER := 0.2.0
slice-strangers: run-setup ## let an adversary with a tenth of the weight attack whole networks
	@$(BUILD_LAST_RELEASE)
	$(TEST) -count=1 -v -parallel 4 ./test/e2e/byzantine -vulnerable $(BUILD)/release-$(EARLIER)/bin/smeshery

slice-replicas: setup ## kill, freeze and disconnect each component of a node with replicas; CELLS selects some
	$(TEST) -count=1 -v -parallel 3 -exec 'unshare --net --mount' -run 'TestMatrix/$(CELLS)' ./test/e2e/failover
	$(TEST) -count=1 -v -parallel 5 -exec 'unshare --net --mount' -run 'TestMachines/$(CELLS)' ./test/e2e/failover

slice-upgrade: run-setup ## earn with the program of the last release, upgrade, and try to go back
	@$(BUILD_LAST_RELEASE)
	$(TEST) -count=1 -v ./test/e2e/upgrade -last-release "$$(scripts/last-release tree $(EARLIER))/bin/smeshery"

slice-bare: ## on a minimal Debian 12, run make run and make test as a new user; COLD=1 compiles everything
	@scripts/setup mmdebstrap debian-archive-keyring
	@scripts/bare bookworm

slice-bare-13: ## on a minimal Debian 13, do the same as slice-bare
	@scripts/setup mmdebstrap debian-archive-keyring
	@scripts/bare trixie

slice-kernels: ## check the OpenCL kernel with the compilers of NVIDIA and AMD and with Oclgrind, and PoET's kernel for arm64
	@scripts/setup ocl-icd-libopencl1 pocl-opencl-icd oclgrind clang-15 qemu-user-static
	scripts/kernels

slice-tutorials: setup build ## follow the tutorials that need no cluster
	$(TEST) -count=1 ./test/e2e/tutorials

# The tests of settings and the lint compute for minutes under the detector, and start no goroutine.
RACE := $(TEST) -race -exec $(CURDIR)/scripts/race -count=1 -p $(TEST_JOBS) -short -skip '_AsRoot|^TestSettings_'
slice-race-services: setup ## the services under the race detector
	$(RACE) ./services/...
	cd services/operator && $(RACE) ./...

slice-race-node: setup ## all other packages with I/O, and a live network, under the race detector
	$(RACE) $(call except,./services/... ./app/config ./internal/testutil/lint) ./test/e2e/harness
	$(RACE) -run '$(LIVE)' ./test/e2e/system

slice-fuzz: FUZZTIME = 5s
slice-fuzz: fuzz ## fuzz each target briefly

slice-operator: operator-test ## the operator with a real API server

# .ci/with-docker deletes the cluster of make kind before and after its command.
WITH_DOCKER := .ci/with-docker $(MAKE) --no-print-directory
WITH_GO_IMAGE := .ci/with-docker .ci/with-go-image
slice-packages: setup lint-workflows vuln ## the archives, the Debian package, the images, and known vulnerabilities
	@ALL_PROGRAMS=true $(WITH_GO_IMAGE) $(MAKE) --no-print-directory snapshot-test images-test sbom

slice-docker: ## build the Dockerfile, run a network with docker run and compose.yaml, and the development container
	@scripts/setup curl jq
	@$(WITH_GO_IMAGE) deploy/compose/test

slice-kind-upgrade: ## in kind: upgrade from the last release
	@$(WITH_DOCKER) kind-test SCENARIOS='upgrade'

slice-kind-tutorial: ## in kind: import a directory, and follow the farm's tutorial
	@$(WITH_DOCKER) kind-test SCENARIOS='addresses import tutorial'

slice-docker-arm: ## build the node's image for arm64, and run that node in an emulator
	@scripts/setup iproute2 qemu-user-static
	@ARCH=arm64 $(WITH_GO_IMAGE) deploy/images/test-emulated

slice-docker-systemd: ## let systemd start, restart and stop the units of the Debian package, in a container
	@$(MAKE) --no-print-directory snapshot IMAGES=false
	@.ci/with-docker deploy/release/systemd/test

slice-kind-registry: ## in kind: push the images and the charts to a registry, and install from it
	@$(WITH_DOCKER) kind-registry

slice-kind-pods: ## in kind: place, isolate, kill, drain and reinstall pods, and connect from outside
	@scripts/kubernetes-tools $(KUBE_ROUTER) # beside the running network, that takes several times as long
	@$(WITH_DOCKER) kind-test SCENARIOS='values isolation placement resources drain kill post-service peers keys-volume reinstall checkpoint'

slice-kind-servers: ## in kind: lose a Kubernetes node and the servers, and restore backups
	@$(WITH_DOCKER) kind-test SCENARIOS='kubernetes-node restore-database servers restore'

slice-kind-datacenter: ## in kind: a node on replicated Postgres and NATS
	@$(WITH_DOCKER) kind-datacenter

interop: lab ## check a network with nodes of go-spacemesh; needs GO_SPACEMESH=PATH
	@test -n "$(GO_SPACEMESH)" || { echo "usage: make interop GO_SPACEMESH=PATH" >&2; exit 1; }
	@rm -rf $(BUILD)/interop
	$(DIFFERENTIAL) -program $(BIN)/smeshery -go-spacemesh "$$(realpath "$$(command -v "$(GO_SPACEMESH)")")"
	@$(BIN)/smeshery-lab interop --smeshery $(BIN)/smeshery --go-spacemesh "$(GO_SPACEMESH)" --data-dir $(BUILD)/interop $(RUNFLAGS)

##@ Further checks and tools

setup: ## install what the slow checks need
	@scripts/setup $(TEST_PACKAGES)
	@$(GO) mod download

browser: setup ## the same, and Chromium for the console's tests
	@scripts/setup chromium fonts-inter fonts-dejavu-core

.PHONY: cover
cover: run-setup ## show the statements that no unit or service test runs; PACKAGES selects the tests
	@scripts/cover -p $(TEST_JOBS) -short -skip '$(NOT_ON_BARE_MACHINES)' $(or $(PACKAGES),$(WITH_IO) ./pkg/...)

vectors: setup ## run every vector file, a line each
	@$(GO) run ./tools/vectorreport

conformance: libpost ## run the tests of Spacemesh's Go module post with bin/libpost.so
	@scripts/conformance $(BIN)

fuzz: setup ## run every fuzz target for FUZZTIME
	@scripts/fuzz $(FUZZTIME)

lint-workflows: ## check the workflows of GitHub
	@scripts/conda-tools $(ACTIONLINT)
	PATH="$$PATH:$(BUILD)/tools" actionlint

vuln: ## known vulnerabilities in what the program calls; skipped without a database
	@scripts/vuln $(GOVULNCHECK_VERSION)

.PHONY: docs docs-serve
docs: ## build the documentation as a site with a search, in .build/site
	@scripts/docs $(MERMAID_VERSION) build

docs-serve: ## serve that site on this machine
	@scripts/docs $(MERMAID_VERSION) serve

screenshots: browser ## rewrite the console's pictures in docs/images
	$(GO) test -count=1 ./test/e2e/system -run TestConsole_ -console-screenshots $(CURDIR)/docs/images

##@ Benchmarks

bench: setup ## run the benchmarks
	$(GO) test -run '^$$' -bench . -benchmem ./...

.PHONY: lab bench-network bench-sync bench-proofs
lab: build ## build bin/smeshery-lab, which measures and checks bin/smeshery
	@$(GO) build -C test -ldflags "$(LDFLAGS)" -o $(BIN)/smeshery-lab ./cmd/smeshery-lab

bench-network: lab ## measure a node in a network of mainnet's size; see docs/benchmarks.md
	@$(BIN)/smeshery-lab bench-network --smeshery $(BIN)/smeshery $(RUNFLAGS)

bench-sync: lab ## measure how fast new nodes sync; GO_SPACEMESH=PATH compares with that program
	@$(BIN)/smeshery-lab bench-sync --smeshery $(BIN)/smeshery --go-spacemesh "$(GO_SPACEMESH)" $(RUNFLAGS)

bench-proofs: lab ## measure what a first sync with PoST proofs costs; GO_SPACEMESH=PATH compares with that program
	@$(BIN)/smeshery-lab bench-proofs --smeshery $(BIN)/smeshery --go-spacemesh "$(GO_SPACEMESH)" $(RUNFLAGS)
