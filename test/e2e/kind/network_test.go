package kind

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// rack is the pod of node-0's storage worker.
const rack = "storage-rack"

// quickTimes replace steadyTimes in the tests that may lose layers.
var quickTimes = []string{quickSettings, "--genesis-time=70s", "--poet=name=late,phase-shift=42s,cycle-gap=38s"}

// testnet is the network of `make kind`, by default with three nodes.
type testnet struct {
	Network
	// As the scenario began:
	firstLayer uint32
	original   string
}

// startTestnet creates the network unless it exists, and installs the two tested nodes from a source. flags are those
// of `smeshery network create`.
func startTestnet(t *testing.T, c Cluster, tested source, flags []string) testnet {
	n := testnet{Network: Network{c}}
	n.prepare(t, func() {
		if !n.isCreated() {
			n.loadObservers()
			n.createFiles(MinNodes, flags...)
		}
		if n.hasRelease("observers") {
			n.installTested(tested)
		} else {
			n.installAll(tested)
		}
		n.awaitStart()
		n.split().awaitReady()
	})
	return n
}

func (n testnet) scenario(t *testing.T, name string, run func(testnet, *testing.T)) {
	t.Run(name, func(t *testing.T) {
		n.Cluster = n.during(t)
		n.firstLayer = n.layer()
		n.original = n.files()
		require.Equal(t, 4, strings.Count(n.original, "postdata_0.bin"), n.original)
		run(n, t)
	})
}

func (n testnet) split() node { return node{n.Cluster, splitNode} }

// tested returns one node of each mode.
func (n testnet) tested() []node { return []node{n.split(), {n.Cluster, singleNode}} }

func (n testnet) layer() uint32 { return currentLayer(n.table()) }

// identity returns the id of one of the operator's identities.
func (n testnet) identity() string { return n.field("identity/farm-0", ".status.id") }

func (n testnet) awaitWholeLayer() {
	n.t.Helper()
	layer := n.layer()
	n.await("a whole layer has passed", func() bool { return n.layer() >= layer+2 })
}

// files lists the tested nodes' keys with their hashes, and their labels with inodes and times, which files that are
// written again would not have.
func (n testnet) files() string {
	const script = `cd /var/local-path-provisioner
		find *_node-0-keys *-node-2-* *-node-0-workers_* -ignore_readdir_race -name postgres -prune \
			-o -name '*.key' -execdir sha256sum {} + -o -name 'postdata_*.bin' -printf '%p %i %T@\n' | sort`
	return n.onServer(n.firstServer, script)
}

// awaitRewards waits until every node earns for a proposal that it signs after the call.
func (n testnet) awaitRewards() {
	n.t.Helper()
	layer := n.layer()
	n.await("all nodes earn new rewards", func() bool {
		return all(n.table(), func(r row) bool { return r.Synced && r.Rewarded > layer })
	})
}

// requireRecovery requires that the keys and the PoST data are unchanged, that all nodes earn and agree, and that no
// identity is malicious.
func (n testnet) requireRecovery(t *testing.T) {
	t.Helper()
	for _, tested := range n.tested() {
		tested.awaitReady()
		tested.awaitHelmTest()
	}
	n.awaitRewards()
	n.awaitAgreement()
	n.split().awaitCopiesOfKeys()
	require.Equal(t, n.original, n.files())
	n.split().requireNoneMalicious(t)
	n.split().missedLayers(n.firstLayer)
}
