//go:build kubernetes

package test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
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
	gpus       = flag.Int("scale-gpus", 100, "Kubernetes nodes with a GPU")
	initTakes  = flag.Duration("scale-init", 2*time.Minute, "mean time of an initialization")
	proofTakes = flag.Duration("scale-proof", 15*time.Second, "time of a proof")
)

const cycleGap = 20 * time.Minute

// farm is a world whose Kubernetes nodes KWOK plays. Its workers only wait, and then mark their tasks done.
type farm struct {
	*world
	cache                 client.Client
	operator              *process
	kubernetesNodes, gpus int

	started sync.Map     // UIDs of pods
	busy    atomic.Int64 // workers with a task
	opens   atomic.Pointer[time.Time]
}

// A real activation imports the keys. After that, the benchmark writes the node's rows.
func BenchmarkScale(b *testing.B) {
	f := &farm{world: newWorld(b), kubernetesNodes: *identities / 10, gpus: *gpus}
	f.opens.Store(new(time.Now()))
	f.start("kwok", "--kubeconfig", f.kubeconfig, "--manage-all-nodes", "--config", "testdata/kwok.yaml",
		"--node-lease-duration-seconds=0")
	f.each(f.kubernetesNodes, func(n int) error {
		return f.Create(b.Context(), kubernetesNode(fmt.Sprint("m", n), 16, map[bool]int64{true: 1}[n < f.gpus]))
	})
	f.cache = f.runKubernetesNodes(f.work)
	f.configure(time.Now(), "")
	activation := f.startServices("activation", "keys", "--lease-ttl=30s")
	f.awaitRows(1, "activation.members")
	gateway := f.startGateway("gateway")
	f.operator = f.startOperator("5s")
	pool := newPool()
	pool.Spec.OpenCL, pool.Spec.Initialize.Resources = new(api.OpenCL), &corev1.ResourceRequirements{
		Limits: corev1.ResourceList{gpu: resource.MustParse("1")},
	}
	f.create(pool)
	f.await(pool, func() bool { return int(pool.Status.KubernetesNodes) == f.gpus })

	f.measure("converge", f.converge)
	activation.stop()
	f.measure("initialize", f.initialize)
	f.operator.stop()
	gateway.stop()
	f.prepareGap()
	f.operator = f.startOperator("5s")
	f.measure("gap", f.prove)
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

func (f *farm) work(ctx context.Context, pod *corev1.Pod) error {
	if pod.Status.Phase != corev1.PodRunning {
		return nil
	}
	kind, takes := contract.PostProve, *proofTakes+max(0, time.Until(*f.opens.Load()))
	switch pod.Labels[api.LabelRole] {
	case "probe":
		return f.succeed(ctx, pod, `[{"id": 0, "name": "[GPU] KWOK/1", "memory": 8589934592}]`)
	case "initialize":
		kind, takes = contract.PostInit, *initTakes/2+rand.N(*initTakes)
	}
	if _, again := f.started.LoadOrStore(pod.UID, true); again {
		return nil
	}
	f.busy.Add(1)
	time.AfterFunc(takes, func() {
		defer f.busy.Add(-1)
		var now corev1.Pod
		if f.cache.Get(f.t.Context(), key(pod.Name), &now) != nil || now.UID != pod.UID {
			return // it was stopped too early
		}
		f.exec(`WITH t AS (UPDATE activation.tasks SET state = 3, result = '', ended_at = now() WHERE state = 1
			AND kind = $2
				AND node_id = (SELECT node_id FROM activation.identity_options WHERE key_file = $1) RETURNING node_id)
			UPDATE activation.steps SET step = 'waiting_for_window' WHERE node_id IN (TABLE t)`,
			pod.Labels[api.LabelIdentity]+".key", int16(kind))
	})
	return nil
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

// initialize samples the GPUs from when the first ones need their second task.
func (f *farm) initialize() {
	f.exec(`CREATE INDEX ON activation.identity_options (key_file);
		INSERT INTO activation.tasks (kind, node_id, key, input) SELECT 1, node_id, '', '' FROM activation.steps;
		UPDATE activation.steps SET step = 'initializing'; ANALYZE`)
	require.Eventually(f.t, func() bool { return f.count("activation.tasks WHERE state = 3") > 0 }, 10*time.Minute,
		time.Second)
	var busy, samples float64
	ticks := time.Tick(tick)
	for end := time.Now().Add(*initTakes); (<-ticks).Before(end); samples++ {
		busy += float64(f.busy.Load()) / float64(f.gpus)
	}
	f.t.Logf("GPUs were %.1f %% busy; %d initializations ended",
		100*busy/samples, f.count("activation.tasks WHERE state = 3"))
	assert.GreaterOrEqual(f.t, busy/samples, 0.9)
}

// prepareGap spreads the remaining volumes over all Kubernetes nodes, and sets the calendar.
func (f *farm) prepareGap() {
	ctx := f.t.Context()
	require.NoError(f.t,
		f.DeleteAllOf(ctx, new(corev1.Pod), client.InNamespace(namespace), client.GracePeriodSeconds(0)))
	var claims corev1.PersistentVolumeClaimList
	require.NoError(f.t, f.List(ctx, &claims, client.HasLabels{api.LabelIdentity}))
	f.each(len(claims.Items), func(n int) error {
		claim := &claims.Items[n]
		if claim.Annotations[selectedNode] != "" {
			return nil
		}
		claim.Annotations[selectedNode] = fmt.Sprint("m", n%f.kubernetesNodes)
		return f.provision(ctx, claim)
	})
	f.exec(`UPDATE activation.tasks SET kind = 2, state = 3, result = '', ended_at = now(),
		taken_at = now() - $1::interval`, *proofTakes)
	f.exec(`UPDATE activation.steps SET step = 'waiting_for_poet', publish_epoch = 1`)
	f.t.Log("volumes are bound")

	opens := time.Now().Add(4 * *proofTakes)
	f.opens.Store(&opens)
	// An epoch lasts an hour, and its gap begins with it.
	f.configure(opens.Add(-time.Hour), fmt.Sprintf(`"main": {"layer-duration": "6m", "layers-per-epoch": 10},
		"poet": {"phase-shift": "%[1]s", "cycle-gap": "%[1]s"},`, cycleGap))
	f.startGateway("gateway of the gap")
}

func (f *farm) pods(phase corev1.PodPhase) (n int) {
	var pods corev1.PodList
	assert.NoError(f.t, f.cache.List(f.t.Context(), &pods, client.UnsafeDisableDeepCopy))
	for i := range pods.Items {
		if pods.Items[i].Status.Phase == phase {
			n++
		}
	}
	return n
}

func (f *farm) prove() {
	opens := *f.opens.Load()
	<-time.After(time.Until(opens))
	warm, most := f.pods(corev1.PodRunning), 0
	f.exec(`INSERT INTO activation.tasks (kind, node_id, key, input) SELECT 2, node_id, 'gap', '' FROM activation.steps;
		UPDATE activation.steps SET step = 'proving'; ANALYZE`)
	require.Eventually(f.t, func() bool {
		most = max(most, f.pods(corev1.PodRunning))
		return f.count("activation.tasks WHERE state = 1") == 0
	}, time.Until(opens.Add(cycleGap)), time.Second)
	f.t.Logf("all proofs were done after %s of %s; %d workers were warm, at most %d ran",
		time.Since(opens).Round(time.Second), cycleGap, warm, most)
	require.Eventually(f.t, func() bool {
		return f.pods(corev1.PodRunning)+f.pods(corev1.PodPending) == 0
	}, patience, time.Second)
}
