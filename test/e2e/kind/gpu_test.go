//go:build !kind || kind_gpu

package kind

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

const (
	gpuPods       = "smeshery.io/role=gpu"
	selfTestLabel = `.metadata.labels.gpus\.rented\.opencl\.smeshery\.io/self-test`
)

// TestGPU has new data wait for a GPU, until a Kubernetes node joins as it would for an autoscaler. Each scenario
// builds on the one before, so they run only together.
func TestGPU(t *testing.T) {
	n := node{open(t).Start().in("rented"), "node"}
	var join func()
	n.prepare(t, func() {
		n.destroy()
		n.startNetwork()
		join = n.removeSecondServer(t)
		n.installWithoutIdentities()
	})
	scenario := func(name string, run func(node, *testing.T)) {
		t.Run(name, func(t *testing.T) { run(node{n.during(t), n.release}, t) })
	}
	scenario("Idle", node.idlePool)
	scenario("NoKubernetesNode", node.withoutKubernetesNode)
	scenario("NoDevice", node.withoutDevice)
	scenario("Join", func(n node, t *testing.T) { n.withNewKubernetesNode(t, join) })
}

// removeSecondServer takes that server out of the cluster, until the test ends or calls join.
func (c Cluster) removeSecondServer(t *testing.T) (join func()) {
	var old struct {
		Metadata struct{ Labels object }
		Spec     object
	}
	c.decode(c.kubectl("get", "node", c.secondServer, "--output=json"), &old)
	c.onServer(c.secondServer, "systemctl stop kubelet")
	join = sync.OnceFunc(func() {
		// If the kubelet created the object, it would not get the pod CIDR that the network plugin has stored.
		metadata := object{"name": c.secondServer, "labels": old.Metadata.Labels}
		c.apply(c.encode(object{"apiVersion": "v1", "kind": "Node", "metadata": metadata, "spec": old.Spec}))
		c.onServer(c.secondServer, "systemctl start kubelet")
	})
	t.Cleanup(join)
	c.kubectl("delete", "node", c.secondServer)
	return join
}

func (n node) installWithoutIdentities() {
	n.setNamespace("restricted")
	values := n.write(n.namespace+"/node.json", n.encode(object{
		"mode": "split", "coinbase": coinbase, "operator": object{"enabled": true, "hostDirectories": []string{}},
		"config": object{"p2p": object{"min-peers": 2}},
	}))
	n.helm("install", n.release, chart, "--set-file=networkFile="+n.path(n.namespace+"/network.json"),
		"--values="+n.path("values.yaml")+","+values)
	n.await("the API server serves the pools", func() bool { return n.has("workerpools,storagepools") })
	n.in("").apply(n.read(testdata + "/gpu.yaml"))
	n.awaitReason("storagepool/rack", "Ready")
}

// awaitShortage waits until the node's status has a text as the reason why new data waits.
func (n node) awaitShortage(text string) {
	n.t.Helper()
	explains := func(p *pb.Problem) bool {
		return p.Alert == "GPUWorkerUnavailable" && strings.Contains(p.Detail, text)
	}
	n.await("the status says "+text, func() bool {
		return slices.ContainsFunc(n.status().Problems, func(p *pb.Problem) bool {
			return explains(p) || slices.ContainsFunc(p.Consequences, explains)
		})
	})
}

// awaitPendingWorker waits until the pool has one pod, and that is pending.
func (n node) awaitPendingWorker() pod {
	n.t.Helper()
	var pods []pod
	n.await("one GPU worker is pending", func() bool {
		pods = n.workers().pods("-l", gpuPods)
		return len(pods) == 1 && pods[0].Spec.NodeName == ""
	})
	return pods[0]
}

func (n node) idlePool(t *testing.T) {
	n.awaitReason(workerPool, "Ready")
	require.Empty(t, n.workers().pods("-l", gpuPods), "a GPU worker waits without work")
	const claims = `--patch={"spec": {"gpu": {"resources": {"claims": [{"name": "gpu"}]}}}}`
	_, err := n.try(n.kubectlCommand("patch", workerPool, "--type=merge", claims)...)
	require.ErrorContains(t, err, "claims are not supported")
}

func (n node) withoutKubernetesNode(*testing.T) {
	n.apply(n.encode(object{
		"apiVersion": "smeshery.io/v1alpha1", "kind": "IdentitySet", "metadata": object{"name": "farm"},
		"spec": object{"release": n.release, "units": 2, "replicas": 1},
	}))
	n.awaitPendingWorker()
	n.awaitReason(workerPool, "NoKubernetesNode")
	n.awaitShortage("the labels opencl=pocl")
}

// Without the selector, the worker fits on the first server, whose image has no driver.
func (n node) withoutDevice(t *testing.T) {
	n.patch(workerPool, object{"gpu": object{"nodeSelector": nil}})
	n.awaitReason(workerPool, "NoDevice")
	require.Equal(t, "failed", n.field("node/"+n.firstServer, selfTestLabel))
	n.awaitShortage("no OpenCL device")
}

func (n node) withNewKubernetesNode(t *testing.T, join func()) {
	pending := n.awaitPendingWorker()
	require.False(t, hasData(n.identities()[0]))
	join()
	took := n.awaitAll("the identity has its data", hasData)
	t.Logf("the data was complete %v after the Kubernetes node joined", took)
	scheduled := n.workers().kubectl("get", "events", "--output=jsonpath={.items[*].message}",
		"--field-selector=reason=Scheduled,involvedObject.uid="+pending.Metadata.UID)
	require.Contains(t, scheduled, n.secondServer, "the pod that was pending has done the work")
	require.Equal(t, "passed", n.field("node/"+n.secondServer, selfTestLabel))

	n.await("the pool has no pods", func() bool { return len(n.workers().pods("-l", gpuPods)) == 0 })
	n.awaitReason(workerPool, "Ready")
	n.await("the problem has ended", func() bool { return !n.reports("GPUWorkerUnavailable") })
}
