# `make help` lists the targets. Each target installs what it needs.
SHELL := /bin/bash
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

BUILD := $(CURDIR)/.build
BIN   := $(CURDIR)/bin

# With the same flags everywhere, builds, tests and linters share their compiled packages. Leaving out the data for
# debuggers shortens compiling and linking; stack traces and profiles do not need it. For Delve, pass GOFLAGS=-trimpath.
export GOFLAGS ?= -buildvcs=false -trimpath -gcflags=all=-dwarf=false
export GOTOOLCHAIN := local
export PATH := $(BUILD)/tools:$(PATH)
# With less garbage collection, the compiler and the linker need less CPU time. The limit is for small machines.
THRIFTY := GOGC=400 GOMEMLIMIT=1500MiB

# This also reads a clone that belongs to another user.
GIT := GIT_CEILING_DIRECTORIES=$(abspath $(CURDIR)/..) git -c safe.directory=$(CURDIR)
# What `smeshery version` prints. Without git, the package finds out more.
VERSION := github.com/smeshery/smeshery/internal/platform/version
COMMIT  := $(shell $(GIT) describe --always --abbrev=40 --exclude='*' --dirty=+modified 2>/dev/null)
RELEASE := $(shell $(GIT) describe --tags --exact-match 2>/dev/null)
export GO_LDFLAGS := -X $(VERSION).linkedCommit=$(COMMIT) -X $(VERSION).linkedRelease=$(RELEASE)

##@ Building and running
.PHONY: help setup build cross libpost run testnet clean

help: ## show the targets
	@awk -F':.*## ' '/^##@ /{printf "%s%s\n", groups++ ? "\n" : "", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## /{printf "  %-17s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

setup: ## install a C compiler, PostgreSQL and RandomX, which a node and go test need
	@scripts/setup

build: setup ## build bin/smeshery, and the plugin bin/kubectl-smeshery
	@$(THRIFTY) scripts/compile ./cmd/smeshery
	@$(THRIFTY) go build -ldflags "$(GO_LDFLAGS)" -o $(BIN)/ ./cmd/smeshery ./cmd/kubectl-smeshery

cross: ## build for GOOS and GOARCH with the C compiler CC; see docs/operations/installing.md
	CGO_ENABLED=$(if $(filter default,$(origin CC)),0,1) go build -ldflags "$(GO_LDFLAGS)" \
		-o $(BIN)/$$(go env GOOS)-$$(go env GOARCH)/ ./cmd/smeshery

libpost: setup ## build bin/libpost.so and libpost.a, the PoST engine for programs in C
	@scripts/libpost $(BIN)

run: build ## run or resume a whole network in one process; RUNFLAGS has further flags
	@$(BIN)/smeshery standalone --data-dir $(BUILD)/run $(RUNFLAGS)

testnet: build ## run a network of six nodes
	@$(BIN)/smeshery testnet --data-dir $(BUILD)/testnet $(RUNFLAGS)

clean: ## remove what was built, with the networks of make run and make testnet
	rm -rf $(BIN) $(BUILD)

##@ Before each commit
.PHONY: fmt lint test test-integration generate verify compatibility

fmt: ## format the sources
	@gofmt -l -w $$($(GIT) ls-files -co --exclude-standard '*.go')

# The scripts that this commit has are older than their linters.
SCRIPTS_SINCE := 331ef3ceb103394a488e0a4ef2d4372150511582
lint: setup ## check the architecture's rules, the messages, the style, the scripts, and for dead code
	@scripts/tools buf golangci-lint
	go test -vet=off ./internal/testutil/lint
	buf lint api
	golangci-lint run ./... ./services/operator/... ./test/...
	go run ./tools/deadcode . services/operator
	scripts/lint-scripts $(SCRIPTS_SINCE)

# These tests see only the programs of a bare machine, so their result is the same on a machine that has more.
# The argument names the record of their results.
TEST = $(THRIFTY) go tool gotestsum --format pkgname --format-hide-empty-pkg --hide-summary skipped \
	--jsonfile $(BUILD)/tests/$(1).json -- -vet=off -timeout 30m \
	-exec "env 'PATH=$(BUILD)/path' OCL_ICD_VENDORS=/nonexistent"
# Many tests wait for servers, so more packages run at once than there are cores.
TEST_JOBS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 4)))
PRODUCT := ./app/... ./services/... ./internal/... ./client/... ./cmd/... ./pkg/... ./deploy/... ./tools/... \
	./services/operator/... ./test/e2e/commands
WITHOUT_SERVERS := ./app/config ./app/launch ./app/history/... ./internal/post/... ./internal/poet/... ./internal/farm/... \
	./internal/testutil/... ./pkg/... ./deploy/... ./tools/... ./services/operator/...
WITH_SERVERS = $(filter-out $(shell go list $(WITHOUT_SERVERS)),$(shell go list $(PRODUCT)))

# The live network mostly waits for layers. The tests without servers use the time that it leaves.
test: setup ## run the short tests, and one live network
	@scripts/confine $(BUILD)/path
	@mkdir -p $(BUILD)/tests
	@$(THRIFTY) scripts/compile -test $(PRODUCT) ./test/e2e/smoke
	@$(call TEST,with-servers) -short -p $(TEST_JOBS) $(WITH_SERVERS)
	@$(call TEST,without-servers) -short -p 3 ./test/e2e/smoke $(WITHOUT_SERVERS)

# The property tests generate as many cases as under -short. Plain go test generates five times as many. The tests of
# libpost compile all packages again for a shared library, so the suite extended runs them.
test-integration: test ## also run the long tests of those packages, and the commands on a whole node
	@scripts/long-tests $(BUILD)/tests/with{,out}-servers.json | grep -v /cmd/libpost >$(BUILD)/tests/long
	@RAPID_CHECKS=20 RAPID_STEPS=15 $(call TEST,long) -p $(TEST_JOBS) $$(<$(BUILD)/tests/long)

generate: ## rewrite the generated files
	@scripts/setup protobuf-compiler libprotobuf-dev
	go generate ./services/operator/... ./...

verify: generate ## fail if a generated file is stale
	@$(GIT) diff --exit-code

compatibility: setup ## check that what users see and have stored is compatible with the last release
	@scripts/tools buf
	go test -vet=off -count=1 -tags history ./internal/testutil/compatibility

##@ Slow checks
.PHONY: e2e interop fuzz cover vectors vuln bench lab

e2e: ## run the end-to-end suites in SUITE; without SUITE, list them
	@scripts/e2e $(if $(SUITE),run $(SUITE),help)

interop: lab ## check a network with nodes of go-spacemesh; needs GO_SPACEMESH=PATH
	@test -n "$(GO_SPACEMESH)" || { echo "usage: make interop GO_SPACEMESH=PATH" >&2; exit 1; }
	@rm -rf $(BUILD)/interop
	@scripts/e2e run differential
	@$(BIN)/smeshery-lab interop --smeshery $(BIN)/smeshery --go-spacemesh "$(GO_SPACEMESH)" --data-dir $(BUILD)/interop $(RUNFLAGS)

fuzz: ## run every fuzz target for FUZZTIME, by default 60s
	@scripts/setup ocl-icd-libopencl1 pocl-opencl-icd
	@scripts/fuzz $(FUZZTIME)

cover: setup ## show the statements that no test runs; PACKAGES selects the tests
	@scripts/cover -p $(TEST_JOBS) $(or $(PACKAGES),./...)

vectors: ## run the test vectors, and print a line for each file
	@scripts/setup ocl-icd-libopencl1 pocl-opencl-icd
	@go run ./tools/vectorreport

vuln: ## look for known vulnerabilities in the functions that we call
	@scripts/setup jq
	@scripts/vuln

bench: setup ## run Go's benchmarks
	go test -run '^$$' -bench . -benchmem ./...

lab: build ## build bin/smeshery-lab, which measures whole nodes; see docs/development/benchmarks.md
	@go build -ldflags "$(GO_LDFLAGS)" -o $(BIN)/smeshery-lab ./test/cmd/smeshery-lab

##@ Kubernetes
.PHONY: kind kind-status kind-down

kind: build image-programs ## run a network of six nodes in Kubernetes; see deploy/kind
	@scripts/tools helm kind
	@go run ./test/cmd/kind-network $(if $(NODES),-nodes $(NODES))

kind-status: ## show and compare the nodes of that network
	@go run ./test/cmd/kind-network -status

kind-down: ## delete the cluster of that network
	@deploy/kind/down

##@ Images, releases and documentation
.PHONY: images image-programs images-push snapshot release docs

images: $(if $(PREBUILT),image-programs) ## build the container images; needs only Docker; see deploy/images
	@deploy/images/build

image-programs: ## compile the binaries of the images outside of Docker, with Go's cache
	@scripts/setup cmake g++ patch
	@deploy/images/randomx
	@for program in static dynamic operator; do deploy/images/compile $$program $(BUILD)/images/programs/$$program || exit; done

images-push: ## push the images to REGISTRY, and write the chart's values to .build/images.yaml
	@deploy/images/push

snapshot: ## build archives, packages, images and charts as a release would; see docs/development/releasing.md
	@ARCHES="$(or $(ARCHES),$$(go env GOARCH))" deploy/release/build --snapshot

release: ## build those files from a tag, push the images, and draft a release on GitHub
	@mkdir -p $(BUILD) && deploy/release/notes "$(RELEASE:v%=%)" >$(BUILD)/notes.md
	@ARCHES="$(or $(ARCHES),amd64 arm64)" deploy/release/build --release-notes $(BUILD)/notes.md

docs: ## build the documentation as a site with a search, in .build/site
	@scripts/docs build
