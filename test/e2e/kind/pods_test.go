//go:build !kind || kind_pods

package kind

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// TestPods places, isolates, replaces and kills the pods of a node of each mode.
func TestPods(t *testing.T) {
	c := open(t).Start()
	c.enforcePolicies()
	n := startTestnet(t, c, c.workingTree(), quickTimes)
	n.scenario(t, "Values", testnet.values)
	n.scenario(t, "Isolation", testnet.isolation)
	n.scenario(t, "Placement", testnet.placement)
	n.scenario(t, "PostService", testnet.postService)
	n.scenario(t, "InterruptedProof", testnet.interruptedProof)
	n.scenario(t, "Kill", testnet.kill)
	n.scenario(t, "Peers", testnet.peers)
	n.scenario(t, "Reinstall", testnet.reinstall)
}

// The API server accepts the chart with each file of values. Pod Security warns about templates that it would refuse.
func (n testnet) values(t *testing.T) {
	dry := node{n.in("default"), "values"}
	dry.setNamespace("restricted")
	// A dry run creates no namespace, no class of priority and no account, but other objects need them.
	dry.keys().setNamespace("restricted")
	dry.workers().setNamespace("privileged")
	const existing = "--set=priorityClassName=system-cluster-critical,serviceAccount.create=false," +
		"serviceMonitor.enabled=false,crds.enabled=false"
	base := n.write("mainnet.yaml", "{network: mainnet, coinbase: sm1qqqqqq80we5pmwztmqgpxu6xasapgn65r4xjczqxu39a2}")
	files, err := filepath.Glob("deploy/helm/testdata/*.yaml")
	require.NoError(t, err)
	for _, file := range append(files, chart+"/examples/standalone.yaml", chart+"/examples/datacenter.yaml") {
		manifest := dry.helm("template", dry.release, chart, "--kube-version=1.30.0", "-f", base, "-f", file, existing)
		_, err := n.pipe(manifest, "kubectl", "apply", "--server-side", "--dry-run=server", "--warnings-as-errors",
			"--filename=-")
		assert.NoError(t, err, file)
	}
}

func (n testnet) isolation(t *testing.T) {
	for _, address := range []string{
		"node-0-api:9092", "node-0-p2p-0:7513",
		"node-1-bootstrap-api:8080", "node-1-poet-main:10010", "node-1-certifier:8080", "node-1-bootnode-0:7513",
	} {
		assert.True(t, n.connects("observer-0", address), "%s is closed", address)
	}
	for _, address := range []string{"node-0-postgres:5432", "node-0-nats:4222", "node-0-consensus:9090"} {
		assert.True(t, n.connects("node-0-gossip-0", address), "%s is closed to its own node", address)
		assert.False(t, n.connects("node-2-node-0", address), "%s is open to another node", address)
	}
	assert.False(t, n.connects("node-0-gossip-0", "node-0-private-api:9093"), "it is only for the operator")
	assert.False(t, n.connects("node-1-poet-main-0", "node-1-bootstrap-api:8080"), "a PoET can open connections")
	assert.False(t, n.connects("node-1-bootnode-0-0", "node-1-node:9090"), "the bootnode reaches inner ports")
	n.split().requireConfined(t, rack, "node-0-postgres.smeshery.svc:5432", "node-1-bootstrap-api.smeshery.svc:8080")
}

func (n testnet) placement(t *testing.T) {
	storage := n.split().workers().pod(rack)
	require.Equal(t, n.firstServer, storage.Spec.NodeName)
	n.split().requireGPUWorkers(t, storage)
	n.awaitReason("storagepool/rack", "Ready")
	n.awaitField("storagepool/rack", ".status.disks", "2/2")
	n.awaitField("storagepool/rack", ".status.identities", "3")
	require.Empty(t, n.relatedPods("-l", "smeshery.io/role=gpu"), "a GPU worker runs without work")
	n.awaitField("workerpool/pocl", ".status.k2powWorkers", "1")
	n.awaitNoPods("smeshery.io/role=k2pow")
}

// It has the data of node-2, and the certificates that the chart has generated.
func (n testnet) postService(*testing.T) {
	n.apply(strings.ReplaceAll(n.read(testdata+"/post-service.yaml"), ":TAG", ":"+n.tag))
	defer n.kubectl("delete", "pod", "post-service")
	n.awaitLog("node-2-node-0", "post-service connected", "--since=1m")
}

// The storage pod is replaced in the middle of a proof, which no disruption budget prevents. Then a server is drained.
func (n testnet) interruptedProof(t *testing.T) {
	split := n.split()
	id := n.identity()
	_, epoch := split.awaitRegistration(id)
	// A proof of this size takes only a moment, so the worker is paused.
	storage := split.workers().pod(rack)
	require.NoError(t, n.signal(storage, "SIGUSR1"))
	defer n.signal(storage, "SIGUSR2")
	split.awaitAll("the storage worker proves", func(i *pb.Identity) bool {
		return i.State == pb.IdentityState_proving && i.GetStorage().GetTask() != nil
	}, id)
	split.workers().kubectl("delete", "pod", rack, "--wait=false")
	split.awaitATXs(epoch, id)
	require.Contains(t, split.publishEpochs(id, epoch), epoch, "the new pod has cost the epoch")

	n.drain(t)
	n.uncordon()
	n.requireRecovery(t)
}

// One pod of each service and server is killed. Of a service with standbys, that is the leader.
func (n testnet) kill(t *testing.T) {
	split := n.split()
	victims := []pod{n.pod("node-2-node-0"), split.workers().pod(rack)}
	for _, component := range []string{"consensus", "state", "gossip"} {
		victims = append(victims, split.leader(component))
	}
	for _, component := range []string{"activation", "api-gateway", "operator", "nats", "postgres"} {
		victims = append(victims, split.replicas(component)[0])
	}
	for _, p := range victims {
		require.NoError(t, n.signal(p, "SIGKILL"))
		n.in(p.Metadata.Namespace).kubectl("delete", "pod", p.Metadata.Name, "--wait=false", "--ignore-not-found")
	}
	n.requireRecovery(t)
}

// Two new nodes sync. Their only peer is node-2, at a hostPort and at a NodePort of its Kubernetes node.
func (n testnet) peers(t *testing.T) {
	host := n.pod("node-2-node-0").Status.HostIP
	addresses := query(node{n.Cluster, singleNode}, new(pb.ListPeersResponse), "peers").Addresses
	peer := filepath.Base(addresses[0])
	n.setNamespace("privileged")
	n.install(singleNode, n.workingTree(),
		"--set=p2p.hostPort=7513,p2p.service.type=NodePort,p2p.service.nodePort=30513")
	ports := []string{"7513", "30513"}
	for _, port := range ports {
		n.helm("upgrade", "--install", "via-"+port, chart,
			"--set-file=networkFile="+n.path("network/config.json"), "-f", n.path("values.yaml"),
			"--set=identities.count=0,config.p2p.disable-dht=true",
			fmt.Sprintf("--set=config.p2p.bootnodes={/ip4/%s/tcp/%s/p2p/%s}", host, port, peer))
	}
	for _, port := range ports {
		newcomer := node{n.Cluster, "via-" + port}
		n.await("a node syncs through port "+port, func() bool { return newcomer.status().Synced })
		n.helm("uninstall", newcomer.release)
		n.kubectl("delete", "pvc", "data-via-"+port+"-node-0", "--wait=false")
	}
	n.install(singleNode, n.workingTree(), "--wait")
	n.setNamespace("restricted")
	n.requireRecovery(t)
}

func (n testnet) reinstall(t *testing.T) {
	n.helm("uninstall", splitNode, singleNode)
	for _, tested := range n.tested() {
		n.awaitNoPods(tested.selector())
	}
	n.install(splitNode, n.workingTree())
	n.install(singleNode, n.workingTree())
	n.requireRecovery(t)
}
