package workers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// kind is a resource that gets pods.
type kind struct {
	// label has the name of a pod's resource.
	label string
	begin func(*pass) owner
}

var (
	storagePools = kind{api.LabelStoragePool, func(p *pass) owner { return &storagePass{pass: p} }}
	pools        = kind{api.LabelPool, func(p *pass) owner { return &poolPass{pass: p} }}
)

// owner is the part of a pass that depends on the kind.
type owner interface {
	// fields returns the resource, which is empty at first, and two of its fields.
	fields() (client.Object, *api.Release, *[]metav1.Condition)
	// run creates and deletes pods, sets the status, and returns why the resource is not ready.
	run(ctx context.Context) error
	// cleanUp removes what a deleted resource has left beside its pods, and reports whether there was something.
	cleanUp(ctx context.Context) (bool, error)
}

type reconciler struct {
	*cluster.Client
	kind
	node *node.Node
	// certificates are files with the node's certificate, or with the CAs of its remote clients.
	certificates []string
}

// Register adds both controllers, and the reports to the node. They run at an interval, not for each change of a pod.
func Register(m manager.Manager, c *cluster.Client, n *node.Node, certificates []string) error {
	all := []error{m.Add(manager.RunnableFunc(func(ctx context.Context) error {
		reportShortages(ctx, c, n)
		return nil
	}))}
	for _, k := range []kind{storagePools, pools} {
		empty, _, _ := k.begin(nil).fields()
		// For pods whose resource was deleted while they were created, or while no operator ran.
		created := func(
			_ context.Context, e event.CreateEvent, q workqueue.TypedRateLimitingInterface[reconcile.Request],
		) {
			if name := e.Object.GetLabels()[k.label]; name != "" {
				q.AddAfter(reconcile.Request{NamespacedName: c.Key(name)}, n.Interval/2)
			}
		}
		all = append(all, builder.ControllerManagedBy(m).
			For(empty, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
			Watches(&corev1.Pod{}, handler.Funcs{CreateFunc: created}).
			WithOptions(controller.Options{MaxConcurrentReconciles: 4}).
			Complete(&reconciler{c, k, n, certificates}))
	}
	return errors.Join(all...)
}

// pass is one reconciliation. Its pods belong to the cache.
type pass struct {
	*reconciler
	// name is the name of the resource.
	name     string
	now      time.Time
	snapshot *node.Snapshot
	// unneeded begins with all pods of the resource, by name. What is left at the end is deleted.
	unneeded map[string]*corev1.Pod
	kept     []*corev1.Pod
	writes   cluster.Batch
}

// Reconcile implements reconcile.Reconciler.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	p := &pass{reconciler: r, name: request.Name, now: time.Now(), snapshot: r.node.Latest()}
	if again, err := p.reconcile(ctx); err != nil || !again {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: r.node.Interval / 2}, nil
}

// reconcile runs the pass and saves the status, or cleans up after a resource that is gone. It reports whether the
// resource needs more passes.
func (p *pass) reconcile(ctx context.Context) (again bool, err error) {
	var pods corev1.PodList
	if err := p.List(ctx, &pods, client.MatchingLabels{p.label: p.name}, client.UnsafeDisableDeepCopy); err != nil {
		return false, err
	}
	p.unneeded = make(map[string]*corev1.Pod, len(pods.Items))
	for n := range pods.Items {
		p.unneeded[pods.Items[n].Name] = &pods.Items[n]
	}
	owner := p.begin(p)
	object, release, conditions := owner.fields()
	switch err := p.Get(ctx, p.Key(p.name), object); {
	case client.IgnoreNotFound(err) != nil:
		return false, err
	case err != nil: // it is deleted
		hadLeftovers, err := owner.cleanUp(ctx)
		return hadLeftovers || len(p.unneeded) > 0, cmp.Or(err, p.apply(ctx))
	case *release != p.Release: // only delete our pods: another operator owns its labels on Kubernetes nodes
		return len(p.unneeded) > 0, p.apply(ctx)
	case errors.Is(p.snapshot.Err, node.ErrStarting):
		return true, nil
	}
	old, _ := object.DeepCopyObject().(client.Object)
	problem := owner.run(ctx)
	_, err = p.Save(ctx, old, object, conditions, problem)
	return true, err
}

// keep prevents this pass from deleting a pod, unless the pod is on a revoked server.
func (p *pass) keep(name string) {
	if pod := p.unneeded[name]; pod != nil && !p.snapshot.IsRevoked(pod.Spec.NodeName) {
		p.kept = append(p.kept, pod)
		delete(p.unneeded, name)
	}
}

// create starts the write of a new pod.
func (p *pass) create(ctx context.Context, pod *corev1.Pod) {
	// The next pod with this name may run on another server, and must not find the token of this pod.
	if token := tokenVolume(pod); token != nil {
		token.SecretName = "token-" + strings.ToLower(rand.Text())
	}
	p.writes.Go(func() error { return client.IgnoreAlreadyExists(p.Create(ctx, pod)) })
}

// apply waits for the writes, and deletes the unneeded pods. The deletions have a batch of their own: new pods may fail
// for a quota until the old pods are gone.
func (p *pass) apply(ctx context.Context) error {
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
	return cmp.Or(p.writes.Wait(), batch.Wait())
}

// nodeProblem returns what these few resources report instead of thousands of identities.
func (p *pass) nodeProblem() error {
	return cmp.Or(cluster.Unavailable(p.snapshot.Available()), p.checkCertificates())
}

// rounded returns bytes in whole GiB, or MiB if they are few, so that a status is readable and rarely changes.
func rounded(bytes uint64) resource.Quantity {
	unit := uint64(1 << 20)
	if bytes >= 10<<30 {
		unit = 1 << 30
	}
	return *resource.NewQuantity(int64(min(bytes, 1<<62)/unit*unit), resource.BinarySI)
}
