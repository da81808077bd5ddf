package identity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// finalize lets the resource go only when nothing is signed any more: people then move its key.
func (r *reconciler) finalize(ctx context.Context, i *api.Identity, s *node.Snapshot) (reconcile.Result, error) {
	if !controllerutil.ContainsFinalizer(i, api.Finalizer) {
		return reconcile.Result{}, nil
	}
	if problem := r.retire(ctx, i, s); problem != nil {
		old := i.DeepCopy()
		i.Status.Phase = "Retiring"
		return r.Save(ctx, old, i, &i.Status.Conditions, problem)
	}
	controllerutil.RemoveFinalizer(i, api.Finalizer)
	return reconcile.Result{}, client.IgnoreNotFound(r.Update(ctx, i))
}

// requestRetirement returns nil for an identity that was never imported.
func (r *reconciler) requestRetirement(ctx context.Context, i *api.Identity, s *node.Snapshot) (*contract.RetireReply, error) {
	if err := r.node.Available(s); err != nil {
		return nil, cluster.Unavailable(err)
	}
	id, err := r.identify(ctx, i)
	if keyMissing(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	reply, err := bus.Request(ctx, r.node.Bus, contract.RetireIdentity(s.Replicas[0]), id)
	if errors.Is(err, bus.NotFound) {
		return nil, nil
	}
	return &reply, requestProblem(err)
}

func (r *reconciler) retire(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	reply, err := r.requestRetirement(ctx, i, s)
	if err != nil || reply == nil {
		return err
	}
	if err := r.storeRecords(ctx, i, reply); err != nil {
		return fmt.Errorf("store records: %w", err)
	}
	r.Events.Eventf(i, nil, corev1.EventTypeNormal, "Retired", "Retire", "signing ended; no key or claim was deleted, and the Secret %s has the records", i.RecordsSecret())
	return nil
}

// retireStray retires an identity of the node that has no resource. A restored backup has those that
// were deleted after it, and may sign elsewhere by now. Its records are old, so they are not stored.
func (r *reconciler) retireStray(ctx context.Context, name string, s *node.Snapshot) reconcile.Result {
	i := &api.Identity{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if i.Status.ID = s.Active[i.Claim()]; i.Status.ID == "" {
		return reconcile.Result{}
	}
	reply, err := r.requestRetirement(ctx, i, s)
	if err != nil {
		log.FromContext(ctx).Error(err, "retiring an identity without a resource failed; retrying")
		return reconcile.Result{RequeueAfter: r.node.Interval}
	}
	if reply != nil {
		log.FromContext(ctx).Info("identity without a resource retired", "since", reply.Since)
	}
	return reconcile.Result{}
}

// storeRecords retains newer ones that were brought from another node, but never imported.
func (r *reconciler) storeRecords(ctx context.Context, i *api.Identity, reply *contract.RetireReply) error {
	secret := &corev1.Secret{ObjectMeta: retained(i, i.RecordsSecret())}
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, secret, func() error {
		var stored struct{ Exported time.Time }
		newer := json.Unmarshal(secret.Data[api.RecordsEntry], &stored) == nil && stored.Exported.After(reply.Since)
		if !newer {
			secret.Data = map[string][]byte{api.RecordsEntry: reply.Records}
		}
		return nil
	})
	return err
}
