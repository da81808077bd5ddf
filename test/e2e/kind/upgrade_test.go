//go:build !kind || kind_upgrade

package kind

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestUpgrade installs two nodes with the images and the chart of the last release. It upgrades them to the working
// tree, rolls them back on the newer schema, and upgrades them again.
func TestUpgrade(t *testing.T) {
	c := open(t).Start()
	tree := c.run("scripts/last-release", "tree")
	old := source{tree, c.loadImages(tree)}
	require.NotEqual(t, c.tag, old.tag)
	oldVersion := "v" + c.run("scripts/last-release", "version")
	newVersion := strings.Fields(c.run(".build/images/programs/static/usr/local/bin/smeshery", "version"))[1]
	// The last release may not know the strict rules, and refuses a file that has them.
	n := startTestnet(t, c, old, append([]string{"--allow-go-spacemesh", "--test"}, steadyTimes...))

	n.scenario(t, "ThereAndBack", func(n testnet, t *testing.T) {
		n.installTested(n.workingTree())
		n.requireRelease(t, n.tag, newVersion)
		for _, tested := range n.tested() {
			n.helm("rollback", tested.release)
		}
		n.requireRelease(t, old.tag, oldVersion)
		n.installTested(n.workingTree())
		n.requireRelease(t, n.tag, newVersion)
		n.requireRecovery(t)
		if !isBusyMachine() {
			require.Empty(t, n.split().missedLayers(n.firstLayer), "on a machine that is not idle, set BUSY_MACHINE=1")
		}
	})
}

// requireRelease waits until the tested nodes run a release, and earn. The version of the next proof passes through a
// message of the bus, a column, and smeshery.v1.
func (n testnet) requireRelease(t *testing.T, tag, version string) {
	t.Helper()
	isCurrent := func(p pod) bool {
		component := p.Metadata.Labels[componentLabel]
		outlivesUpgrades := component == "postgres" || component == "nats"
		return p.isReady() && (outlivesUpgrades || strings.HasSuffix(p.Spec.Containers[0].Image, ":"+tag))
	}
	for _, tested := range n.tested() {
		n.await(tested.release+" runs "+version, func() bool { return all(tested.lastingPods(), isCurrent) })
	}
	replaced := time.Now()
	for _, server := range n.servers() { // a rollout must not gather leader and standby
		n.split().replicaOn(server, "consensus")
	}
	n.awaitRewards()
	n.awaitAgreement()
	require.Equal(t, version, n.split().awaitProof(n.identity(), replaced).Version)
}
