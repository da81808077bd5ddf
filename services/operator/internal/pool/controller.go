package pool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// Config has what the chart provides.
type Config struct {
	// Template names a PodTemplate whose container mounts the volume "data".
	Template string
	// OpenCLImage is for pools with OpenCL devices.
	OpenCLImage string
	// LowPriority is a PriorityClass below 0, for workers that give way to proofs.
	LowPriority string
	// Certificates are files with the node's certificate, or with the authorities of its remote clients.
	Certificates []string
}

type reconciler struct {
	*cluster.Client
	node *node.Node
	cfg  Config
}

// Register adds the controller. It runs at an interval, not for each change of a pod.
func Register(m manager.Manager, c *cluster.Client, n *node.Node, cfg Config) error {
	return builder.ControllerManagedBy(m).
		For(&api.WorkerPool{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		// For pods whose pool was deleted while they were created, or while no operator ran.
		Watches(&corev1.Pod{}, handler.Funcs{
			CreateFunc: func(
				_ context.Context, e event.CreateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request],
			) {
				q.AddAfter(reconcile.Request{NamespacedName: c.Key(e.Object.GetLabels()[api.LabelPool])}, n.Interval/2)
			},
		}).
		Complete(&reconciler{c, n, cfg})
}

// pass is one reconciliation. Its Kubernetes nodes and pods belong to the cache.
type pass struct {
	*reconciler
	now             time.Time
	snapshot        *node.Snapshot
	pool            api.WorkerPool
	template        corev1.PodTemplate
	kubernetesNodes corev1.NodeList
	// unneeded begins with all pods of the pool, by name. What is left at the end is deleted.
	unneeded map[string]*corev1.Pod
	writes   cluster.Batch
}

// Reconcile implements reconcile.Reconciler.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	again := reconcile.Result{RequeueAfter: r.node.Interval / 2}
	p := &pass{reconciler: r, now: time.Now(), snapshot: r.node.Latest()}
	if err := p.read(ctx, request.Name); err != nil {
		return reconcile.Result{}, err
	}
	switch err := r.Get(ctx, request.NamespacedName, &p.pool); {
	case apierrors.IsNotFound(err):
		p.pool.Namespace, p.pool.Name = request.Namespace, request.Name
		labelled := p.removeLabels(ctx)
		if err := cmp.Or(p.writes.Wait(), p.deleteUnneeded(ctx)); err != nil || !labelled && len(p.unneeded) == 0 {
			return reconcile.Result{}, err
		}
		return again, nil
	case err != nil, p.pool.Spec.Release != r.Release:
		return reconcile.Result{}, err
	case errors.Is(p.snapshot.Err, node.ErrStarting):
		return again, nil
	}
	old := p.pool.DeepCopy()
	if _, err := r.Save(ctx, old, &p.pool, &p.pool.Status.Conditions, p.run(ctx)); err != nil {
		return reconcile.Result{}, err
	}
	return again, nil
}

func (p *pass) read(ctx context.Context, pool string) error {
	var pods corev1.PodList
	if err := p.List(ctx, &pods, client.MatchingLabels{api.LabelPool: pool}, client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	p.unneeded = make(map[string]*corev1.Pod, len(pods.Items))
	for n := range pods.Items {
		p.unneeded[pods.Items[n].Name] = &pods.Items[n]
	}
	return p.List(ctx, &p.kubernetesNodes, client.UnsafeDisableDeepCopy)
}

// run sets the status, and returns why the pool is not ready.
func (p *pass) run(ctx context.Context) error {
	if p.snapshot.Err != nil {
		return cluster.Unavailable(p.snapshot.Err)
	}
	if err := p.Get(ctx, p.Key(p.cfg.Template), &p.template); err != nil {
		return fmt.Errorf("%w; helm upgrade restores it", err)
	}
	p.pool.Status = api.WorkerPoolStatus{Conditions: p.pool.Status.Conditions}
	if err := p.startWorkers(ctx); err != nil {
		return err
	}
	capacity := p.checkKubernetesNodes(ctx)
	return cmp.Or(p.writes.Wait(), p.deleteUnneeded(ctx), cluster.Unavailable(p.snapshot.Available()), capacity,
		p.checkCertificates(), p.checkNATS())
}

func (p *pass) checkNATS() error {
	if why := p.snapshot.NATSError(); why != "" {
		return cluster.Problem("NATSDegraded",
			"%v; restore the NATS servers: the node publishes only while more than half of them run", why)
	}
	return nil
}

// deleteUnneeded has a batch of its own: new pods may fail for a quota until these are gone.
func (p *pass) deleteUnneeded(ctx context.Context) error {
	var batch cluster.Batch
	for _, pod := range p.unneeded {
		if pod.DeletionTimestamp != nil {
			continue
		}
		batch.Go(func() error {
			err := p.Delete(ctx, pod.DeepCopy(), client.Preconditions{UID: &pod.UID})
			if apierrors.IsConflict(err) {
				return nil // it is replaced already
			}
			return client.IgnoreNotFound(err)
		})
	}
	return batch.Wait()
}

func (p *pass) create(ctx context.Context, pod func() *corev1.Pod) {
	p.writes.Go(func() error { return client.IgnoreAlreadyExists(p.Create(ctx, pod())) })
}
