//go:build kubernetes

package test

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/smeshery/smeshery/internal/contract"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

var (
	identities = flag.Int("scale-identities", 10_000, "identities; there is a Kubernetes node for 10")
	gpus       = flag.Int("scale-gpus", 100, "Kubernetes nodes with a GPU, and k2pow workers")
	phaseTakes = flag.Duration("scale-phase", 2*time.Minute, "time of the initializations, and of the proofs")
)

const (
	cycleGap = 20 * time.Minute
	// perServer identities are on the 12 disks of a storage worker.
	perServer = 192
)

// farm is a world whose Kubernetes nodes and workers exist only as objects.
type farm struct {
	*world
	cache    client.Client
	operator *process
	pool     *api.WorkerPool
	servers  int
}

// A real activation imports the keys. After that, the benchmark writes the node's rows.
func BenchmarkScale(b *testing.B) {
	f := &farm{world: newWorld(b), pool: newPool(), servers: (*identities + perServer - 1) / perServer}
	f.each(*identities/10, func(n int) error {
		return f.Create(b.Context(), kubernetesNode(fmt.Sprint("m", n), 16, map[bool]int64{true: 1}[n < *gpus]))
	})
	f.cache = f.runKubernetesNodes(f.kubelet)
	f.configure(time.Now(), "")
	activation := f.startServices("activation", "keys", "--lease-ttl=30s", "--worker-listener", f.listener)
	f.awaitRows(1, "activation.members")
	gateway := f.startGateway("gateway")
	f.operator = f.startOperator("5s")
	f.pool.Spec.K2Pow.Workers, f.pool.Spec.GPU = int32(*gpus), &api.GPUWorkers{MaxPendingWorkers: int32(*gpus)}
	f.pool.Spec.GPU.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{gpu: resource.MustParse("1")}}
	f.create(f.pool)
	f.awaitReason(f.pool, api.Ready)
	f.addStorageWorkers()

	f.measure("converge", f.converge)
	activation.stop()
	f.exec(`WITH heartbeat AS (INSERT INTO activation.lease_holders VALUES ('simulated', now() + interval '1 day'))
		INSERT INTO activation.members (instance, identities, holder)
		SELECT 'simulated', string_agg(node_id, ''), 'simulated' FROM activation.steps`)
	f.measure("initialize", f.initialize)
	f.operator.stop()
	gateway.stop()
	opens := f.prepareGap()
	f.operator = f.startOperator("5s")
	f.measure("gap", func() { f.prove(opens) })
}

func (f *farm) each(n int, do func(int) error) {
	var group errgroup.Group
	group.SetLimit(16)
	for i := range n {
		group.Go(func() error { return do(i) })
	}
	require.NoError(f.t, group.Wait())
}

func (f *farm) exec(sql string, args ...any) {
	if _, err := f.db.Exec(f.t.Context(), sql, args...); f.t.Context().Err() == nil {
		assert.NoError(f.t, err)
	}
}

// measure logs what a phase costs the operator.
func (f *farm) measure(name string, phase func()) {
	p, err := procfs.NewProc(f.operator.Process.Pid)
	require.NoError(f.t, err)
	before, err := p.Stat()
	require.NoError(f.t, err)
	began := time.Now()
	phase()
	after, err := p.Stat()
	require.NoError(f.t, err)
	status, err := p.NewStatus()
	require.NoError(f.t, err)
	took := time.Since(began)
	cores := (after.CPUTime() - before.CPUTime()) / took.Seconds()
	f.t.Logf("%s: %s; operator: %.2f cores, peak %d MB", name, took.Round(time.Second), cores, status.VmHWM/1e6)
	assert.Less(f.t, cores, 1.0)
	assert.Less(f.t, status.VmHWM, uint64(500e6))
}

// kubelet starts and ends pods at once.
func (f *farm) kubelet(ctx context.Context, pod *corev1.Pod) error {
	switch {
	case pod.DeletionTimestamp != nil:
		return f.finish(ctx, pod)
	case pod.Spec.NodeName == "", pod.Status.Phase != corev1.PodPending:
		return nil
	}
	return f.markReady(ctx, pod)
}

// addStorageWorkers uses the last Kubernetes nodes, and announces their disks.
func (f *farm) addStorageWorkers() {
	pool := newStoragePool("disks")
	pool.Spec.Directory = f.diskRoot()
	pool.Spec.NodeSelector = map[string]string{"disks": "yes"}
	f.create(pool)
	f.each(f.servers, func(n int) error {
		server := fmt.Sprint("m", *identities/10-1-n)
		for disk := range strings.SplitSeq("abcdefghijkl", "") {
			f.exec(`INSERT INTO activation.disks (name, place, status, seen, capacity)
				VALUES ($1, $1, $2, now() + interval '1 day', 1e15)`,
				server+":"+disk, contract.DiskStatus{Path: "/disks/" + disk, Device: disk, Size: 18e12})
		}
		return f.Patch(f.t.Context(), kubernetesNode(server, 0, 0), merge(`{"metadata": {"labels": {"disks": "yes"}}}`))
	})
	f.awaitPods("storage", f.servers)
}

// pods counts the pods of a role that run.
func (f *farm) pods(role string) (n int) {
	var pods corev1.PodList
	assert.NoError(f.t,
		f.cache.List(f.t.Context(), &pods, client.MatchingLabels{api.LabelRole: role}, client.UnsafeDisableDeepCopy))
	for i := range pods.Items {
		if pods.Items[i].Status.Phase == corev1.PodRunning {
			n++
		}
	}
	return n
}

// awaitPods returns how long that took.
func (f *farm) awaitPods(role string, n int) time.Duration {
	began := time.Now()
	require.Eventually(f.t, func() bool { return f.pods(role) == n }, patience, tick, "%d pods of %s", n, role)
	return time.Since(began).Round(time.Second)
}

// complete ends some tasks in each second of a phase. It returns the mean share of a role's workers that ran.
func (f *farm) complete(perSecond int, role string) float64 {
	var running, samples float64
	ticks := time.Tick(time.Second)
	for range int(phaseTakes.Seconds()) {
		<-ticks
		running, samples = running+float64(f.pods(role))/float64(*gpus), samples+1
		f.endTasks(perSecond)
	}
	return running / samples
}

func (f *farm) endTasks(n int) {
	f.exec(`WITH t AS (
			UPDATE activation.tasks SET state = 'completed', result = '', ended_at = now()
			WHERE id IN (SELECT id FROM activation.tasks WHERE state = 'waiting' ORDER BY id LIMIT $1)
			RETURNING node_id)
		UPDATE activation.steps SET step = 'waiting_for_window' WHERE node_id IN (TABLE t)`, n)
}

func (f *farm) converge() {
	set, began := newSet("farm", int32(*identities)), time.Now()
	f.create(set)
	require.Eventually(f.t, func() bool {
		return f.Get(f.t.Context(), key(set.Name), set) == nil && set.Status.Ready == set.Spec.Replicas &&
			f.count("activation.steps") == *identities
	}, 20*time.Minute, time.Second)
	assert.Less(f.t, time.Since(began), 5*time.Minute)
}

// initialize has an identity end in each second, and at last all others.
func (f *farm) initialize() {
	// A unit of this network has 64 labels. With this many, each identity is enough work for a GPU worker.
	f.exec(`INSERT INTO activation.tasks (kind, node_id, key, input, units)
			SELECT 'PostInit', node_id, '', '', 1 << 18 FROM activation.steps;
		UPDATE activation.steps SET step = 'initializing'; ANALYZE`)
	started := f.awaitPods("gpu", *gpus)
	busy := f.complete(1, "gpu")
	f.endTasks(*identities)
	f.t.Logf("all GPU workers ran after %s, GPUs were %.1f %% busy, and free %s after the last label",
		started, 100*busy, f.awaitPods("gpu", 0))
	assert.GreaterOrEqual(f.t, busy, 0.9)
}

// prepareGap spreads the identities over the disks and sets the calendar. It returns when the gap opens.
func (f *farm) prepareGap() time.Time {
	f.exec(`INSERT INTO activation.post_data (node_id, disk, commitment, units, nonce, complete)
			SELECT node_id, names[1 + row_number() OVER () % cardinality(names)], node_id, 2, 0, true
			FROM activation.steps, (SELECT array_agg(name) AS names FROM activation.disks) AS d;
		UPDATE activation.steps SET step = 'waiting_for_poet', publish_epoch = 1`)
	opens := time.Now().Add(time.Minute)
	// An epoch lasts an hour, and its gap begins with it.
	f.configure(opens.Add(-time.Hour), fmt.Sprintf(`"main": {"layer-duration": "6m", "layers-per-epoch": 10},
		"poet": {"phase-shift": "%[1]s", "cycle-gap": "%[1]s"},`, cycleGap))
	f.startGateway("gateway of the gap")
	return opens
}

func (f *farm) prove(opens time.Time) {
	<-time.After(time.Until(opens))
	assert.Equal(f.t, *gpus, f.pods("k2pow"), "warm k2pow workers")
	f.exec(`INSERT INTO activation.tasks (kind, node_id, key, input)
			SELECT 'PostProve', node_id, 'gap', '' FROM activation.steps;
		UPDATE activation.steps SET step = 'proving'; ANALYZE`)
	running := f.complete(*identities/int(phaseTakes.Seconds()), "k2pow")
	f.endTasks(*identities)
	f.t.Logf("k2pow workers ran for %.1f %% of the proofs' time, and were gone %s after the last proof",
		100*running, f.awaitPods("k2pow", 0))
	assert.GreaterOrEqual(f.t, running, 0.9)
	assert.Equal(f.t, f.servers, f.pods("storage"))
}
