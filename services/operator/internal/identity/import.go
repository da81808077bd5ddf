package identity

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// actionTimeout bounds a call of the node. All calls are idempotent, so they are repeated after it.
const actionTimeout = time.Minute

// isImported reports whether the node accepted the current spec.
func isImported(i *api.Identity) bool {
	c := meta.FindStatusCondition(i.Status.Conditions, api.KeyImported)
	return c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == i.Generation
}

// importKey makes every activation have the key and the options, and sets the status' ID and Ticket.
func (r *reconciler) importKey(ctx context.Context, i *api.Identity, s *node.Snapshot, c *change) error {
	row := s.Identities[i.Status.ID]
	keyInUse := isImported(i) && row.Loaded && !row.Signing.Stopped()
	if keyInUse && proto.Equal(row.Options, c.options) {
		return nil
	}
	i.Status.Ticket = ""
	if err := s.Available(); err != nil {
		return cluster.Unavailable(err)
	}
	options := proto.CloneOf(c.options)
	options.Schedule = c.requestedSchedule(&row)
	k := keyImport{
		reconciler: r, identity: i, actions: s.Actions, known: s.Named[i.Name],
		request: &pb.ImportKeyRequest{Name: i.KeyFile(), Options: options},
	}
	if err := k.run(ctx); err != nil {
		return err
	}
	i.Status.ID = k.request.Id
	return nil
}

// keyImport is one attempt to import a key.
type keyImport struct {
	*reconciler
	identity *api.Identity
	actions  pb.ActionServiceClient
	// known is the id that the node has under this name, or empty. retireStray may have retired it.
	known   string
	request *pb.ImportKeyRequest
}

// run generates a key if the identity has none and may get one. Otherwise it sends the options, and brings the existing
// key if the node lacks it.
func (k *keyImport) run(ctx context.Context) (err error) {
	k.request.Id, err = k.identify(ctx, k.identity)
	if errors.Is(err, errNoSecret) && !k.identity.Spec.ExistingKey {
		return k.generate(ctx)
	}
	if err != nil {
		return k.keyProblem(k.identity, err)
	}
	reply, err := k.send(ctx)
	if err != nil || reply.Imported {
		return err
	}
	return k.transferExistingKey(ctx, reply)
}

// generate creates a key, stores it in a new Secret, and only then transfers it. It asks the node first, which refuses
// the name if it still has the key of a Secret that was deleted.
func (k *keyImport) generate(ctx context.Context) error {
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails
	key := signing.NewKey(seed)
	k.request.Id = key.NodeID().String()
	reply, err := k.send(ctx)
	if err != nil {
		return err
	}
	if k.known != "" { // as after a restore of the node's database without the Secrets
		return cluster.Problem("KeyMissing", "the node knows this name as the identity %s; restore the Secret %s, "+
			"or use another name", k.known, k.SecretKey(k.identity.KeySecret()))
	}
	secret := &corev1.Secret{
		ObjectMeta: unownedMeta(k.identity, k.SecretKey(k.identity.KeySecret())), Immutable: new(true),
		Data: map[string][]byte{api.KeyEntry: keyfile.Format(key)},
	}
	secret.Annotations[api.MovedTo] = reply.Ticket
	if err := k.Create(ctx, secret); err != nil {
		return fmt.Errorf("store key: %w", err)
	}
	return k.transfer(ctx, key, keyfile.Statement{Ticket: reply.Ticket, Generated: true})
}

// transferExistingKey transfers the key of an existing Secret, if the node has only lost its file, or if the Secret has
// the ticket.
func (k *keyImport) transferExistingKey(ctx context.Context, reply *pb.ImportKeyResponse) error {
	i := k.identity
	ticket := reply.Ticket
	key, annotations, err := k.readKey(ctx, i)
	if err != nil {
		return k.keyProblem(i, err)
	}
	if reply.KeyMissing {
		return k.transfer(ctx, key, keyfile.Statement{})
	}
	if annotations[api.MovedTo] != ticket {
		i.Status.Ticket = ticket
		return cluster.Problem("KeyTransferRequired",
			"another node may sign with this key, and the network would then cancel the identity permanently. "+
				"Make sure that none does, or ever will. Then: kubectl -n %s annotate --overwrite secret %s %s=%s",
			k.KeyNamespace, i.KeySecret(), api.MovedTo, ticket)
	}
	records, err := k.readRecords(ctx, i)
	if err != nil {
		return err
	}
	return k.transfer(ctx, key, keyfile.Statement{Ticket: ticket, Records: records})
}

func (k *keyImport) transfer(ctx context.Context, key signing.Key, s keyfile.Statement) error {
	sealed, err := k.secret.Seal(key, s)
	if err != nil {
		return err
	}
	k.request.Transfer = &pb.KeyTransfer{
		Ticket: s.Ticket, SealedKey: sealed, Records: s.Records, Generated: s.Generated,
	}
	_, err = k.send(ctx)
	return err
}

func (k *keyImport) send(ctx context.Context) (*pb.ImportKeyResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	reply, err := k.actions.ImportKey(ctx, k.request)
	needsTicket := err == nil && !reply.Imported && !reply.KeyMissing
	if needsTicket && reply.Ticket == "" {
		// The empty ticket would equal a missing annotation.
		err = errors.New("the node returned no ticket")
	}
	return reply, actionProblem(err)
}

// actionProblem returns the problem of a call of the node; nil for nil.
func actionProblem(err error) error {
	switch s := status.Convert(err); s.Code() {
	case codes.InvalidArgument:
		return cluster.Problem("InvalidSpec", "%s", s.Message())
	case codes.FailedPrecondition:
		return cluster.Problem("Refused", "%s", s.Message())
	default:
		return cluster.Unavailable(err)
	}
}
