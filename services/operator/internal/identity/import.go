package identity

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// imported reports whether the node accepted the present spec.
func imported(i *api.Identity) bool {
	c := meta.FindStatusCondition(i.Status.Conditions, api.KeyImported)
	return c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == i.Generation
}

func optionsOf(i *api.Identity, hrp string) (contract.IdentityOptions, error) {
	o := contract.IdentityOptions{Units: uint32(i.Spec.Units), Volume: i.Claim()}
	if i.Spec.Coinbase == "" {
		return o, nil
	}
	coinbase, err := address.Parse(hrp, i.Spec.Coinbase)
	if err != nil {
		return o, cluster.Problem("InvalidCoinbase", "spec.coinbase: %v; expected an address that begins with %s1", err, hrp)
	}
	o.Coinbase = &coinbase
	return o, nil
}

// admit makes every activation have the key and the options, and sets the status' ID and Ticket.
func (r *reconciler) admit(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	options, err := optionsOf(i, s.Network.HRP)
	row := s.Identities[i.Status.ID]
	if imported(i) && row.Loaded && row.Retired == "" && row.Coinbase == *cmp.Or(options.Coinbase, new(wire.Address)) {
		return nil
	}
	i.Status.Ticket = ""
	if err := cmp.Or(cluster.Unavailable(r.node.Available(s)), err); err != nil {
		return err
	}
	a := admission{r, i, s.Replicas[0], contract.AdmitRequest{Options: options}}
	if err := a.run(ctx); err != nil {
		return err
	}
	i.Status.ID, a.request.Handover = a.request.Node.String(), nil
	for _, a.replica = range s.Replicas[1:] {
		if err := a.require(ctx); err != nil {
			return err
		}
	}
	return nil
}

// admission is one attempt to have a replica admit an identity.
type admission struct {
	*reconciler
	identity *api.Identity
	replica  string
	request  contract.AdmitRequest
}

func (a *admission) run(ctx context.Context) (err error) {
	a.request.NamedIdentity, err = a.identify(ctx, a.identity)
	if errors.Is(err, errNoSecret) && !a.identity.Spec.ExistingKey {
		return a.generate(ctx)
	}
	if err != nil {
		return keyProblem(a.identity, err)
	}
	reply, err := a.send(ctx)
	if err != nil || reply.Admitted {
		return err
	}
	return a.bring(ctx, &reply)
}

// generate asks the node first: it refuses the name if it has the key of a Secret that was deleted.
func (a *admission) generate(ctx context.Context) error {
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails
	key := signing.NewKey(seed)
	a.request.Node = key.NodeID()
	reply, err := a.send(ctx)
	if err != nil {
		return err
	}
	secret := &corev1.Secret{
		ObjectMeta: retained(a.identity, a.identity.KeySecret()), Immutable: new(true),
		Data: map[string][]byte{api.KeyEntry: keyfile.Format(key)},
	}
	secret.Annotations = map[string]string{api.MovedTo: reply.Ticket}
	if err := a.Create(ctx, secret); err != nil {
		return fmt.Errorf("store key: %w", err)
	}
	return a.handOver(ctx, key, reply.Recipient, &contract.Handover{Ticket: reply.Ticket, Complete: true})
}

// bring hands over the key of an existing Secret, if that has the ticket.
func (a *admission) bring(ctx context.Context, reply *contract.AdmitReply) error {
	i := a.identity
	key, notes, err := a.readKey(ctx, i)
	if err != nil {
		return keyProblem(i, err)
	}
	recovered := notes[api.RecoveredTo] == reply.Ticket
	if !recovered && notes[api.MovedTo] != reply.Ticket {
		i.Status.Ticket = reply.Ticket
		return cluster.Problem("KeyTransferRequired", "another node may sign with this key, which would cancel the identity. Make sure that none does. "+
			"If the key never signed, or the Secret %s has all that it signed: kubectl -n %s annotate --overwrite secret %s %s=%s; "+
			"otherwise use %s, which costs up to two epochs", i.RecordsSecret(), i.Namespace, i.KeySecret(), api.MovedTo, reply.Ticket, api.RecoveredTo)
	}
	records, err := a.readRecords(ctx, i)
	if err != nil {
		return err
	}
	return a.handOver(ctx, key, reply.Recipient, &contract.Handover{Ticket: reply.Ticket, Records: records, Complete: !recovered})
}

func (a *admission) handOver(ctx context.Context, key signing.Key, recipient []byte, h *contract.Handover) (err error) {
	if h.Key, err = keyfile.Seal(key, recipient); err != nil {
		return err
	}
	a.request.Handover = h
	return a.require(ctx)
}

// require sends the request, and fails unless the identity is imported.
func (a *admission) require(ctx context.Context) error {
	reply, err := a.send(ctx)
	if err == nil && !reply.Admitted {
		return cluster.Problem("KeyNotLoaded", "%s lacks the key; all replicas of activation must share one volume", a.replica)
	}
	return err
}

func (a *admission) send(ctx context.Context) (contract.AdmitReply, error) {
	reply, err := bus.Request(ctx, a.node.Bus, contract.AdmitIdentity(a.replica), a.request)
	return reply, requestProblem(err)
}

// requestProblem returns the problem of a request to the node; nil for nil.
func requestProblem(err error) error {
	if e, ok := errors.AsType[*bus.Error](err); ok && (e.Code == bus.BadRequest || e.Code == bus.Conflict) {
		return cluster.Problem("Refused", "%s", e.Text)
	}
	return cluster.Unavailable(err)
}
