//go:build !kind || kind_upgrade

package kind

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// TestUpgrade installs two nodes with the images and the chart of the last release, and upgrades them to the working
// tree. There is no way back, so it needs a new cluster each time.
func TestUpgrade(t *testing.T) {
	c := open(t).Start()
	tree := c.run("scripts/last-release", "tree")
	old := source{tree, c.loadImages(tree)}
	require.NotEqual(t, c.tag, old.tag)
	n := startTestnet(t, c, old, []string{
		"--config=" + testdata + "/upgrade.yaml", "--genesis-time=110s",
		"--poet=name=late,phase-shift=160s,cycle-gap=70s", "--account=" + c.idleAccount() + "=777SMH",
		"--allow-go-spacemesh", "--test", // the last release may not know the strict rules
	})
	n.scenario(t, "Release", testnet.upgradeRelease)
	n.scenario(t, "Values", testnet.upgradeValues)
	n.scenario(t, "DeletedNamespace", testnet.deletedNamespace)
}

// idleAccount returns an address that neither earns nor pays.
func (c Cluster) idleAccount() string { return c.addressOf("idle.json") }

// addressOf returns the address of one of the cluster's wallets, which it creates once.
func (c Cluster) addressOf(name string) string {
	wallet := c.path(name)
	if !exists(wallet) {
		c.run("smeshery", "wallet", "create", "--file="+wallet, "--password-file="+os.DevNull)
		c.write(name+".address", c.run("smeshery", "wallet", "address", "--file="+wallet, "--hrp=stest"))
	}
	return c.read(wallet + ".address")
}

// One command for each node, with the values of the last release, keeps all that the node has stored, and its ATXs.
func (n testnet) upgradeRelease(t *testing.T) {
	for _, tested := range n.tested() {
		tested.smeshery("reward", "set-coinbase", n.addressOf("other.json"))
	}
	_, storedEpoch := n.split().awaitRegistration(n.identity())
	layer := n.firstLayer // the nodes have earned by then
	for _, tested := range n.tested() {
		n.await("the first rewards are verified", func() bool { return tested.status().AppliedLayer >= layer+2 })
	}
	before := make(map[string]stored)
	for _, tested := range n.tested() {
		before[tested.release] = tested.stored(t, layer, storedEpoch-1)
	}
	// Reading has taken minutes, so the gap is chosen only now.
	gap, epoch := n.split().awaitRegistration(n.identity())
	n.await("the cycle gap is at least two minutes away", func() bool {
		if time.Until(gap.Opens.AsTime()) > 2*time.Minute {
			return true
		}
		n.split().awaitATXs(epoch, n.identity())
		gap, epoch = n.split().awaitRegistration(n.identity())
		return false
	})
	records := n.signingRecords()

	began := time.Now()
	for _, tested := range n.tested() {
		n.install(tested.release, n.workingTree())
	}
	n.awaitImages()
	t.Logf("the upgrade has taken %v, and the cycle gap opens in %v", since(began), -since(gap.Opens.AsTime()))

	require.Equal(t, n.original, n.files())
	require.Equal(t, records, n.signingRecords())
	for _, tested := range n.tested() {
		before[tested.release].requireKept(t, tested.stored(t, layer, storedEpoch-1))
	}
	// The workload that had volumes for NATS is gone. Its claim stays, and nothing waits for it when it is deleted.
	require.Empty(t, n.kubectl("get", "statefulset/node-0-nats", "--ignore-not-found", "--output=name"))
	n.kubectl("delete", "pvc", "--selector="+n.split().selector()+","+componentLabel+"=nats", "--timeout=2m")
	const encrypted = "SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE client_port > 0"
	require.Equal(t, "t", n.sql(encrypted))
	n.requireEachATX(t, epoch)
	require.NotContains(t, n.field("node/"+n.secondServer, ".metadata.labels"), "opencl.smeshery.io/probed")
	n.awaitReason("workerpool/pocl", "Ready")
	version := strings.Fields(n.run(".build/images/programs/static/usr/local/bin/smeshery", "version"))[1]
	require.Equal(t, version, n.split().awaitProof(n.identity(), began).Version)
	n.requireRecovery(t)
}

// requireEachATX requires the ATXs whose registration was before the upgrade, and those of the next registration.
func (n testnet) requireEachATX(t *testing.T, epoch uint32) {
	t.Helper()
	for _, due := range []uint32{epoch, epoch + 1} {
		for _, tested := range n.tested() {
			tested.awaitATXs(due)
			for _, i := range tested.identities() {
				n.await(i.Name+"'s ATX is listed", func() bool { return len(tested.publishEpochs(i.Id, due)) > 0 })
				require.Contains(t, tested.publishEpochs(i.Id, due), due, "%s of %s", i.Name, tested.release)
			}
		}
	}
}

// awaitImages waits until all pods of the tested nodes are ready with the images of the working tree.
func (n testnet) awaitImages() {
	n.t.Helper()
	isCurrent := func(p pod) bool { return p.isReady() && strings.HasSuffix(p.Spec.Containers[0].Image, ":"+n.tag) }
	for _, tested := range n.tested() {
		n.await(tested.release+" runs the new images", func() bool { return all(tested.lastingPods(), isCurrent) })
	}
}

func (n testnet) sql(query string) string {
	return n.kubectl("exec", "node-0-postgres-0", "--", "psql", "--no-align", "--tuples-only", "--command="+query)
}

// signingRecords returns the state of each record with its beginning, which a record that was built again would lack.
func (n testnet) signingRecords() string {
	return n.sql("SELECT node_id, state, reason, since FROM activation.signing_records ORDER BY node_id")
}

// New values replace the pods one by one. Here they replace the founders' values by the network's file.
func (n testnet) upgradeValues(t *testing.T) {
	split := n.split()
	servers := processes(n.pod("node-0-postgres-0"), n.pod("node-0-nats-server-0"))
	workload := n.field("statefulset/node-0-gossip", ".metadata.uid")
	n.helm(append([]string{"upgrade", splitNode, chart, "--set=toolbox=true", "--wait", "--timeout=10m"},
		n.memberFlags(splitNode, "--values=deploy/kind/values/node-0.yaml")...)...)
	n.kubectl("rollout", "status", "statefulset/node-0-gossip", "--timeout=5m")
	n.awaitImages()
	require.Equal(t, workload, n.field("statefulset/node-0-gossip", ".metadata.uid"))
	require.Equal(t, servers, processes(n.pod("node-0-postgres-0"), n.pod("node-0-nats-server-0")))
	for _, server := range n.servers() { // a rollout must not gather leader and standby
		split.replicaOn(server, "consensus")
	}
	const inToolbox = `psql "$DATABASE" --no-align --tuples-only --command="SHOW ssl"`
	require.Equal(t, "on", n.kubectl("exec", "deployment/node-0-toolbox", "--", "sh", "-c", inToolbox))
	n.requireRecovery(t)
	if !isBusyMachine() {
		require.Empty(t, split.missedLayers(n.firstLayer), "on a machine that is not idle, set BUSY_MACHINE=1")
	}
}

// memberFlags returns the flags of helm for a node that takes the network as data, and then further flags.
func (n testnet) memberFlags(release string, flags ...string) []string {
	return append([]string{
		"--set-file=networkFile=" + n.path("network/config.json"),
		"--set-file=schedulesFile=" + n.path("network/schedules.json"),
		"--values=" + n.path("values.yaml") + "," + n.path(release+".json"),
	}, flags...)
}

// A node without the operator keeps its key, and gets it back as docs/operations/kubernetes-restore.md describes.
func (n testnet) deletedNamespace(t *testing.T) {
	const claim = "pvc/data-node-node-0"
	doomed := node{n.in(n.namespace + "-doomed"), "node"}
	install := func() (id string) {
		doomed.helm(append([]string{"install", doomed.release, chart, "--create-namespace"},
			n.memberFlags(singleNode)...)...)
		doomed.awaitAll("the node has an identity", func(i *pb.Identity) bool { id = i.Id; return true })
		return id
	}
	id := install()
	n.kubectl("delete", "namespace", doomed.namespace, "--wait=false")
	n.await("Kubernetes has deleted the other objects", func() bool {
		return doomed.kubectl("get", "all,configmaps,secrets,networkpolicies", "--output=name") == ""
	})
	require.Empty(t, doomed.field(claim, ".metadata.deletionTimestamp"))

	volume := "pv/" + doomed.field(claim, ".spec.volumeName")
	n.patch(volume, object{"persistentVolumeReclaimPolicy": "Retain"})
	doomed.kubectl("delete", "pvc", "--all")
	n.patch(volume, object{"claimRef": object{"uid": nil, "resourceVersion": nil}})
	n.await("the namespace is gone", func() bool { return !n.has("namespace/" + doomed.namespace) })
	require.Equal(t, id, install())
	doomed.helm("uninstall", doomed.release)
}
