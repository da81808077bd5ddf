package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// maxKeyName is the longest name of a key file, in bytes.
const maxKeyName = 100

// ImportKey implements ActionService. A client repeats it for weeks while it waits for a person's confirmation, so
// a call that changes nothing is not audited.
func (s *Server) ImportKey(ctx context.Context, r *pb.ImportKeyRequest) (*pb.ImportKeyResponse, error) {
	id, idErr := namedIdentity(r.Id, r.Name)
	coinbase, coinbaseErr := s.parseCoinbase(r.Options.GetCoinbase())
	replicas, replicasErr := s.replicas(ctx)
	if err := cmp.Or(idErr, coinbaseErr, replicasErr); err != nil {
		return nil, err
	}
	options := node.OptionsFromAPI(r.Options, coinbase)
	changesOptions, err := s.compareOptions(ctx, id.Node, options)
	if err != nil {
		return nil, err
	}
	call := keyImport{s.Node, replicas, contract.ImportKeyRequest{NamedIdentity: id, Options: options}}
	imported := &pb.ImportKeyResponse{Imported: true}

	if t := r.Transfer; t != nil {
		call.request.KeyTransfer = &contract.KeyTransfer{
			Ticket: t.Ticket, Key: t.SealedKey, Records: t.Records, Generated: t.Generated,
		}
		description := fmt.Sprintf("Import the key of %s with ticket %.40q, records: %d bytes, %s",
			describe(id), t.Ticket, len(t.Records), describeOptions(r.Options))
		_, err := s.runAudited(ctx, description, call.run)
		return imported, err
	}

	// The request brings no key. Unless the node has the key already, the client learns how to transfer it.
	reply, err := call.dryRun(ctx)
	if err != nil || !reply.Imported {
		return &pb.ImportKeyResponse{Ticket: reply.Ticket, KeyMissing: reply.KeyMissing}, statusOf(err).Err()
	}
	if !changesOptions { // replicas only load the key, as they would at a restart
		return imported, statusOf(call.run(ctx)).Err()
	}
	description := fmt.Sprintf("Set the options of %s to %s", describe(id), describeOptions(r.Options))
	_, err = s.runAudited(ctx, description, call.run)
	return imported, err
}

// compareOptions reports whether an import changes the stored options. It refuses a change to an unknown schedule.
func (s *Server) compareOptions(
	ctx context.Context, id wire.NodeID, requested contract.IdentityOptions,
) (changed bool, err error) {
	stored, err := activation.OptionsOf(ctx, s.Node.DB, id)
	if err != nil {
		return false, node.Failed(err)
	}
	requested.Schedule = schedule.Imported(requested.Schedule, stored.Schedule)
	// The stored schedule is not checked. It may have been removed, and that must not keep the key away from replicas.
	if requested.Schedule != stored.Schedule {
		if err := s.checkSchedule(requested.Schedule); err != nil {
			return false, err
		}
	}
	return !reflect.DeepEqual(stored, requested), nil
}

// describeOptions returns the options as a text for the audit.
func describeOptions(o *pb.IdentityOptions) string {
	text := fmt.Sprintf("units: %d, coinbase: %s, placement: %.512q",
		o.GetUnits(), cmp.Or(o.GetCoinbase(), "the node's"), o.GetPlacement())
	if o.GetSchedule() != "" {
		text += ", schedule: " + o.GetSchedule()
	}
	if o.GetShrink() {
		text += ", deleting the labels beyond those units"
	}
	return text
}

// keyImport is a request for all running activations.
type keyImport struct {
	node     *node.Node
	replicas []string
	request  contract.ImportKeyRequest
}

func (k keyImport) dryRun(ctx context.Context) (contract.ImportKeyReply, error) {
	k.request.DryRun = true
	return request(ctx, k.node, contract.ImportKey(k.replicas[0]), k.request)
}

// run sends the request to each replica. Only the first replica gets the key itself. Replicas that share its directory
// then load the key, and the others copy it later.
func (k keyImport) run(ctx context.Context) error {
	imported := false
	for _, replica := range k.replicas {
		reply, err := request(ctx, k.node, contract.ImportKey(replica), k.request)
		if err != nil && imported {
			continue // this replica copies the key when it works again
		}
		if err != nil {
			return err
		}
		if reply.Imported {
			imported = true
			k.request.KeyTransfer = nil
		} else if k.request.KeyTransfer != nil {
			return status.Error(codes.FailedPrecondition, "the ticket is no longer valid; request the current one")
		}
	}
	return nil
}

// RetireIdentity implements ActionService.
func (s *Server) RetireIdentity(ctx context.Context, r *pb.RetireIdentityRequest) (*pb.RetireIdentityResponse, error) {
	id, e1 := namedIdentity(r.Id, r.Name)
	replicas, e2 := s.replicas(ctx)
	if err := cmp.Or(e1, e2); err != nil {
		return nil, err
	}
	var reply contract.RetireReply
	_, err := s.runAudited(ctx, "Retire "+describe(id), func(ctx context.Context) (err error) {
		reply, err = request(ctx, s.Node, contract.RetireIdentity(replicas[0]), id)
		if errors.Is(err, bus.NotFound) {
			return status.Errorf(codes.NotFound, "the node has no key file %s for this identity", id.Name)
		}
		return err
	})
	return &pb.RetireIdentityResponse{Records: reply.Records, Since: timestamppb.New(reply.Since)}, err
}

// replicas returns the running activations, of which there is at least one.
func (s *Server) replicas(ctx context.Context) ([]string, error) {
	ctx, cancel := s.Node.Bound(ctx)
	defer cancel()
	replicas, err := activation.Replicas(ctx, s.Node.DB)
	if err == nil && len(replicas) == 0 {
		err = status.Error(codes.Unavailable, node.ErrNoActivation.Error())
	}
	return replicas, node.Failed(err)
}

func namedIdentity(id, name string) (contract.NamedIdentity, error) {
	out := contract.NamedIdentity{Name: name}
	if err := out.Node.UnmarshalText([]byte(id)); err != nil {
		return out, invalid("id is %.80q, expected 64 hexadecimal digits", id)
	}
	if name == "" || len(name) > maxKeyName {
		return out, invalid("name has %d bytes, expected 1 to %d", len(name), maxKeyName)
	}
	return out, nil
}

func describe(id contract.NamedIdentity) string {
	return nameOf(&activation.IdentityStep{Node: id.Node, Name: id.Name})
}
