package identity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/smeshery/smeshery/pkg/bus"
	"github.com/smeshery/smeshery/pkg/contract"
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

func (r *reconciler) retire(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	if err := r.node.Available(s); err != nil {
		return cluster.Unavailable(err)
	}
	id, err := r.identify(ctx, i)
	if keyMissing(err) {
		return nil // it was never admitted
	} else if err != nil {
		return err
	}
	reply, err := bus.Request(ctx, r.node.Bus, contract.RetireIdentity(s.Replicas[0]), id)
	if errors.Is(err, bus.NotFound) {
		return nil
	} else if err != nil {
		return requestProblem(err)
	}
	if err := r.storeRecords(ctx, i, &reply); err != nil {
		return fmt.Errorf("store records: %w", err)
	}
	r.Events.Eventf(i, nil, corev1.EventTypeNormal, "Retired", "Retire", "signing ended; the Secrets %s and %s and the claim %s stay", i.KeySecret(), i.RecordsSecret(), i.Claim())
	return nil
}

// storeRecords retains newer ones that were brought from another node, but never handed over.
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
