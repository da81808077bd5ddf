# The end-to-end suites. `make e2e SUITE=NAME` runs the function suite_NAME in the root of the repository. Each suite
# installs what it needs, and should end within 25 minutes on two cores. suites.paths has the paths that select it.

# CI runs one of these for each commit on main. A run must end within an hour, and the other checks take half of that.
# So list only suites that take about 15 minutes or less on two cores, and build no images.
short_suites=(
	byzantine conformance console differential faults kernels operator outages pause proving rotation tutorials upgrade
)

export SMESHERY_TEST_NO_SKIP=1
export PATH=$PATH:/usr/sbin

# Each commit generates other sequences of faults.
seed=${SEED:-0x$(git rev-parse --short=8 HEAD 2>/dev/null || echo 1)}

# go_test ARGUMENT... prints a line for each test. TESTFLAGS has further flags, such as -run.
go_test() { go tool gotestsum --format "${format:-testname}" -- -tags e2e -vet=off -count=1 -timeout 60m "$@" ${TESTFLAGS:-}; }
# This also prints the logs of the tests that pass, for the suites that measure something.
go_test_verbose() { format=standard-verbose go_test "$@"; }
go_test_packages() { format=pkgname go_test "$@"; }

install_tools() {
	scripts/setup ocl-icd-libopencl1 pocl-opencl-icd prometheus prometheus-alertmanager pgbouncer iproute2 nftables jq \
		openssl zstd exfatprogs exfat-fuse "$@"
}

# make_last_release TARGET builds with the Makefile of the last release. The two trees share Go's cache and RandomX.
make_last_release() {
	local tree
	tree=$(scripts/last-release tree)
	mkdir -p "$tree/.build" .build/randomx
	ln -sfn "$PWD/.build/randomx" "$tree/.build/randomx"
	make -C "$tree" "$1" COMMIT="$(scripts/last-release commit)" RELEASE="v$(scripts/last-release version)"
}

# The promises.

suite_chaos() { ## crash, restore and copy whole nodes at random, and look for double signing
	scripts/setup
	go_test_verbose -timeout 0 -parallel 2 -run Sequences ./test/e2e/chaos -rounds "${ROUNDS:-2}" -seed "$seed"
}

# Each needs a restore or a restart within one epoch, for which the random sequences would leave too little CPU.
suite_signing() { ## the known ways to sign twice, also without the protections, and restarts in a silent network
	scripts/setup
	go_test_verbose -parallel 3 -skip Sequences ./test/e2e/chaos -seed "$seed"
}

suite_differential() { ## send unusual objects to whole nodes, and compare with the verdicts of go-spacemesh
	local logs=$PWD/.build/differential flags=()
	[[ ! ${GO_SPACEMESH:-} ]] || flags=(-go-spacemesh "$(realpath "$(command -v "$GO_SPACEMESH")")")
	scripts/setup
	rm -rf "$logs"
	mkdir -p "$logs"
	go_test_packages -artifacts -outputdir "$logs" ./test/e2e/differential "${flags[@]}"
}

suite_farm() { ## break disks at random, follow all advice, and look for lost labels
	install_tools
	go_test ./internal/farm/inventory -sequences 10000
	go_test ./test/e2e/farm
	go_test -parallel 5 ./test/e2e/storage -seed "$seed"
}

suite_failover() { ## kill, freeze and disconnect each component of a node with replicas
	install_tools
	go_test_verbose -parallel 5 -exec 'unshare --net --mount' ./test/e2e/failover
}

suite_faults() { ## inject single faults into whole nodes, and check that the status names each cause
	install_tools
	go_test_verbose -parallel 13 ./test/e2e/faults
}

suite_byzantine() { ## let an adversary with a tenth of the weight attack whole networks
	scripts/setup
	go_test_verbose -parallel 4 ./test/e2e/byzantine
}

suite_outages() { ## stop and lose the machines of small networks, also those with their services
	scripts/setup
	go_test_verbose -parallel 4 ./test/e2e/outages
}

suite_simulation() { ## 200 simulated networks that grow, shrink, stop and split
	scripts/setup
	go_test_packages ./internal/testutil/simulation -run TestLife -seeds 200
}

suite_rotation() { ## rotate the credentials and replace the servers of a node with replicas, while a client pays
	local logs=$PWD/.build/rotation
	scripts/setup iproute2 openssl
	rm -rf "$logs"
	mkdir -p "$logs"
	go_test_verbose -artifacts -outputdir "$logs" -exec 'unshare --net --mount' ./test/e2e/rotation
}

suite_leases() { ## hold the leases of 100,000 identities beside a snapshot of 30 minutes, and measure the WAL
	scripts/setup
	go_test_verbose -timeout 0 -short ./services/activation -snapshot 30m
}

# Whole nodes.

suite_system() { ## kill and restore a standalone node, and take its servers away
	install_tools
	go_test ./test/e2e/system
}

suite_soak() { ## run 200 short epochs in half an hour, and report the growth of the heap and of each table
	local profiles=$PWD/.build/soak
	scripts/setup
	rm -rf "$profiles"
	mkdir -p "$profiles"
	go_test_verbose -timeout 0 -artifacts -outputdir "$profiles" ./test/e2e/soak
}

suite_pause() { ## stop a standalone network for a night, a month and a year
	scripts/setup
	go_test_verbose ./test/e2e/pause
}

suite_multinode() { ## a testnet, the sync beside peers that lie, and a node under attack
	install_tools
	go_test ./test/e2e/multinode
}

suite_proving() { ## killed workers, slow disks and remote post-services
	install_tools
	go_test ./test/e2e/proving
}

suite_emptying() { ## empty a server with throttled disks, and compare the time with rsync and with the dry run
	scripts/setup e2fsprogs iproute2 rsync
	go_test_verbose -exec 'unshare --net --mount' ./test/e2e/emptying
}

suite_console() { ## the web console in Chromium
	install_tools chromium fonts-inter fonts-dejavu-core
	go_test ./test/e2e/console
}

suite_tutorials() { ## follow the tutorials that need no containers
	install_tools
	make build
	go_test ./test/e2e/tutorials
}

suite_upgrade() { ## earn with the last release, upgrade its data directory, and compare the contents
	make_last_release build
	go_test ./test/e2e/upgrade -last-release "$(scripts/last-release tree)/bin/smeshery"
}

# The tests of the packages, with more than `make test` gives them.

suite_extended() { ## the tests that need root, further programs or much memory, and 50 simulated networks
	local packages
	packages=$(grep -rlE --include='*_test.go' --exclude-dir=operator 'needs\.(Root|Programs|OpenCL|Suite)\(' \
		./app ./cmd ./deploy ./internal ./pkg ./services | xargs dirname | sort -u)
	install_tools
	scripts/grafana-libraries
	go_test_packages -p 2 $packages ./cmd/libpost ./test/bench/... ./test/interop ./test/e2e/harness ./test/e2e/commands
	go_test_packages ./internal/testutil/simulation -run TestSimulation -seeds 50
}

# An empty list of tags leaves out the tests of the largest objects. The property tests are as long as under -short.
go_test_race() {
	RAPID_CHECKS=20 RAPID_STEPS=15 go_test_packages -tags '' -race -p "$(($(nproc) + 4))" "$@"
}

suite_race-services() { ## the services under the race detector
	install_tools
	go_test_race ./services/... ./services/operator/...
}

suite_race-node() { ## all other packages with I/O, and a live network, under the race detector
	local packages
	# The tests of the settings and the lint compute for minutes under the detector, and start no goroutine.
	packages=$(go list ./app/... ./client/... ./internal/... ./deploy/... ./tools/... | grep -vxF "$(go list ./app/config ./internal/testutil/lint)")
	install_tools
	scripts/grafana-libraries
	go_test_race $packages ./test/e2e/harness ./test/e2e/commands
	go_test_race ./test/e2e/smoke
}

suite_fuzz() { ## fuzz each target briefly
	make fuzz FUZZTIME=5s
}

suite_kernels() { ## the OpenCL kernel with the compilers of NVIDIA and AMD, and PoET's kernel for arm64
	scripts/setup ocl-icd-libopencl1 pocl-opencl-icd oclgrind clang-15 qemu-user-static
	scripts/kernels
}

suite_conformance() { ## the tests of Spacemesh's Go module post, with our libpost
	make libpost
	CGO_CFLAGS="-I$PWD/bin" CGO_LDFLAGS="-L$PWD/bin -Wl,-rpath,$PWD/bin" go_test_packages -tags libpost ./test/e2e/conformance \
		github.com/spacemeshos/post/{config,initialization,internal/postrs,oracle,persistence,proving,shared,verifying}
}

# What users install.

suite_bare() { ## on a minimal Debian 12, run make run and make test as a new user
	scripts/setup mmdebstrap debian-archive-keyring
	scripts/bare bookworm make
}

suite_bare-13() { ## the same on Debian 13
	scripts/setup mmdebstrap debian-archive-keyring
	scripts/bare trixie make
}

suite_bare-go() { ## on a minimal Debian 12, run go test ./... for all modules as a new user
	scripts/setup mmdebstrap debian-archive-keyring
	scripts/bare bookworm go
}

# with_docker COMMANDS deletes the cluster of make kind before and after the commands.
with_docker() { .ci/with-docker bash -ec "$1"; }
with_go_image() { .ci/with-docker .ci/with-go-image bash -ec "$1"; }

suite_packages() { ## the archives, the Debian package, the images, the workflows, and known vulnerabilities
	install_tools mmdebstrap
	scripts/tools actionlint
	actionlint
	make vuln
	ALL_PROGRAMS=true with_go_image 'make snapshot; deploy/release/test; make build images; deploy/images/test; deploy/images/sbom'
}

suite_docker() { ## the Dockerfile, docker run, compose.yaml, and the development container
	scripts/setup curl jq
	with_go_image deploy/compose/test
}

suite_docker-arm() { ## build the node's image for arm64, and run it in an emulator
	scripts/setup iproute2 qemu-user-static
	ARCH=arm64 with_go_image deploy/images/test-emulated
}

suite_docker-systemd() { ## let systemd start, restart and stop the units of the Debian package
	make snapshot IMAGES=false
	with_docker deploy/release/systemd/test
}

# Kubernetes.

suite_chart() { ## the Helm charts, without a cluster
	make build
	scripts/tools helm
	go_test_packages -tags helm ./deploy/helm
}

suite_operator() { ## the operator with a real API server, node and workers
	install_tools
	scripts/tools helm etcd kube-apiserver kube-scheduler kube-controller-manager
	make build
	go build -o bin/smeshery-operator ./services/operator
	go_test_verbose -tags kubernetes ./services/operator/test
}

# in_kind TAG runs a suite of test/e2e/kind. A scenario builds on those before it, so the first failure ends the suite.
in_kind() {
	scripts/setup age e2fsprogs zstd
	scripts/tools helm kind
	make build image-programs
	.ci/with-docker go test -tags "e2e,kind,$1" -vet=off -count=1 -timeout 60m -v -failfast \
		./test/e2e/kind ${TESTFLAGS:-}
}

suite_kind-farm() { ## in kind: follow the guide to production, do the tasks of the second day, and restore the farm
	scripts/tools cloudnative-pg kube-router
	in_kind kind_farm
}

suite_kind-datacenter() { ## in kind: that farm loses a machine, a NATS server and the primary of CloudNativePG
	scripts/tools cloudnative-pg kube-router
	in_kind kind_datacenter
}

suite_kind-postgres() { ## in kind: CloudNativePG backs up the database of that farm, and restores it
	scripts/setup openssl
	scripts/tools cloudnative-pg barman-cloud kube-router
	in_kind kind_postgres
}

suite_kind-upgrade() { ## in kind: upgrade from the last release
	make_last_release image-programs
	in_kind kind_upgrade
}

suite_kind-tutorial() { ## in kind: import a directory of go-spacemesh, and follow the farm's tutorial
	in_kind kind_tutorial
}

suite_kind-pods() { ## in kind: place, isolate, kill, drain and reinstall pods, and connect from outside
	scripts/tools kube-router
	in_kind kind_pods
}

suite_kind-gpu() { ## in kind: a GPU worker is pending until a Kubernetes node joins, and ends with its work
	in_kind kind_gpu
}

suite_kind-servers() { ## in kind: lose a Kubernetes node and the servers, and restore backups
	in_kind kind_servers
}

suite_kind-registry() { ## in kind: push the images and the charts to a registry, and install from it
	scripts/setup jq
	in_kind kind_registry
}
