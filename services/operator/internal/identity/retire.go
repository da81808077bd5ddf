package identity

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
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
		i.Status.State = "retiring"
		if reported, found := s.Identities[i.Status.ID]; found {
			i.Status.Phase = reported.State.String()
		}
		return r.Save(ctx, old, i, &i.Status.Conditions, problem)
	}
	controllerutil.RemoveFinalizer(i, api.Finalizer)
	return reconcile.Result{}, client.IgnoreNotFound(r.Update(ctx, i))
}

// requestRetirement asks the node to retire an identity. The reply is nil for an identity that was never imported.
func (r *reconciler) requestRetirement(
	ctx context.Context, i *api.Identity, s *node.Snapshot,
) (*pb.RetireIdentityResponse, error) {
	if err := s.Available(); err != nil {
		return nil, cluster.Unavailable(err)
	}
	id, err := r.identify(ctx, i)
	if keyMissing(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	reply, err := s.Actions.RetireIdentity(ctx, &pb.RetireIdentityRequest{Id: id, Name: i.KeyFile()})
	if status.Code(err) == codes.NotFound {
		return nil, nil
	}
	return reply, actionProblem(err)
}

// retire ends the signing for an identity, stores its records if the node has them, and reports that as an event.
func (r *reconciler) retire(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	reply, err := r.requestRetirement(ctx, i, s)
	if err != nil || reply == nil {
		return err
	}
	if len(reply.Records) == 0 {
		r.Events.Eventf(i, nil, corev1.EventTypeWarning, "Retired", "Retire",
			"signing stopped; no key or data was deleted. The identity was not active, "+
				"so the node has no complete records for it")
		return nil
	}
	if err := r.storeRecords(ctx, i, reply); err != nil {
		return fmt.Errorf("store records: %w", err)
	}
	r.Events.Eventf(i, nil, corev1.EventTypeNormal, "Retired", "Retire",
		"signing stopped; no key or data was deleted, and the records are in the Secret %s",
		r.SecretKey(i.RecordsSecret()))
	return nil
}

// strayRetry is the pause after the node has refused a retirement. Each attempt is written to its audit.
const strayRetry = 30 * time.Second

// retireStray retires an identity of the node that has no resource. A restored backup has identities that
// were deleted after it, and may sign elsewhere by now. Its records are old, so they are not stored.
func (r *reconciler) retireStray(ctx context.Context, name string, s *node.Snapshot) reconcile.Result {
	i := &api.Identity{ObjectMeta: metav1.ObjectMeta{Name: name}}
	i.Status.ID = s.Named[name]
	if i.Status.ID == "" || s.Identities[i.Status.ID].Signing.Retired() {
		return reconcile.Result{}
	}
	if s.Available() != nil {
		return reconcile.Result{RequeueAfter: r.node.Interval}
	}
	reply, err := r.requestRetirement(ctx, i, s)
	if err != nil {
		log.FromContext(ctx).Error(err, "retiring an identity without a resource failed; retrying")
		return reconcile.Result{RequeueAfter: strayRetry}
	}
	if reply != nil {
		log.FromContext(ctx).Info("identity without a resource retired", "since", reply.Since.AsTime())
	}
	return reconcile.Result{}
}

// storeRecords writes the records of a retirement into the identity's Secret. If the Secret has newer records, which
// were brought from another node but never imported, they stay. Records that cannot be read, or that belong to an
// earlier key with this name, move to another entry.
func (r *reconciler) storeRecords(ctx context.Context, i *api.Identity, reply *pb.RetireIdentityResponse) error {
	secret := &corev1.Secret{ObjectMeta: unownedMeta(i, r.SecretKey(i.RecordsSecret()))}
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, secret, func() error {
		var stored, fresh struct {
			Identity string
			Exported time.Time
		}
		if err := json.Unmarshal(reply.Records, &fresh); err != nil {
			return err
		}
		switch old := secret.Data[api.RecordsEntry]; {
		case secret.Data == nil:
			secret.Data = make(map[string][]byte)
		case json.Unmarshal(old, &stored) != nil || stored.Identity != fresh.Identity:
			secret.Data[fmt.Sprintf("other-%.8x.json", sha256.Sum256(old))] = old
		case stored.Exported.After(reply.Since.AsTime()):
			return nil
		}
		secret.Data[api.RecordsEntry] = reply.Records
		return nil
	})
	return err
}
