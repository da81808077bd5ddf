package identitycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
)

// unpacker gives the identities of "identity pack" to a running node, as the Kubernetes operator does.
type unpacker struct {
	*nodeapi.Client
	secret keyfile.TransferSecret
}

// arrival is an identity that the node lacks, with what the node requires for it.
type arrival struct {
	importer.Packed
	request *pb.ImportKeyRequest
	ticket  string
}

// run transfers the identities that the node lacks, one by one, after one confirmation for all.
func (u *unpacker) run(ctx context.Context, all []importer.Packed, yes bool) error {
	arrivals, err := u.prepare(ctx, all)
	if errors.Is(err, nodeapi.ErrNoNode) {
		err = fmt.Errorf(`%w. An "identity pack" file can only be imported into a running node`, err)
	}
	if err != nil {
		return err
	}
	if known := len(all) - len(arrivals); known > 0 {
		fmt.Fprintf(u.Stdout, "the node already signs for %d of the identities; they are unchanged\n", known)
	}
	if len(arrivals) == 0 {
		return nil
	}
	if err := u.UI.Confirm(yes, soleSigner); err != nil {
		return err
	}
	if err := u.createSecret(); err != nil {
		return err
	}
	var failures []error
	for i := 0; i < len(arrivals) && ctx.Err() == nil; i++ {
		// One that is refused, as for malfeasance, must not cost the others an epoch.
		if err := u.transfer(ctx, &arrivals[i]); err != nil {
			failures = append(failures, fmt.Errorf("identity %s: %w", arrivals[i].Name, err))
		}
	}
	if len(failures) > 0 || ctx.Err() != nil {
		return fmt.Errorf("%d of %d identities were refused; repeat the same command to resume: %w",
			len(failures), len(arrivals), cmp.Or(ctx.Err(), errors.Join(failures[:min(len(failures), 10)]...)))
	}
	fmt.Fprintf(u.Stdout, "imported %s; %s\n", countIdentities(len(arrivals)), listensFirstNote)
	return nil
}

// prepare has the node check all options before the first key is sent. It leaves out the identities that work there,
// whose options may have been changed since their import.
func (u *unpacker) prepare(ctx context.Context, all []importer.Packed) (arrivals []arrival, _ error) {
	known := make(map[string]*pb.Identity)
	if err := u.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		list, err := allIdentities(ctx, pb.NewNodeServiceClient(conn), new(pb.ListIdentitiesRequest))
		for _, i := range list.GetIdentities() {
			known[i.Id] = i
		}
		return err
	}); err != nil {
		return nil, err
	}
	for _, packed := range all {
		id := packed.Key.NodeID().String()
		onNode := known[id]
		if worksAlready(onNode) {
			continue
		}
		next := arrival{Packed: packed, request: &pb.ImportKeyRequest{
			Id: id, Name: cmp.Or(onNode.GetName(), packed.Name+".key"),
			Options: &pb.IdentityOptions{
				Units: packed.KnownUnits(), Coinbase: packed.Coinbase, Schedule: packed.Schedule,
			},
		}}
		reply, err := nodeapi.Act(ctx, u.Client, pb.ActionServiceClient.ImportKey, next.request)
		// A malicious identity is refused again at its transfer, where it does not keep the others out.
		isMalicious := onNode.GetSigning().GetReason() == signing.Malicious.String()
		switch {
		case err != nil && !isMalicious:
			return nil, fmt.Errorf("nothing was imported; identity %s: %w", packed.Name, err)
		case !reply.GetImported():
			next.ticket = reply.GetTicket()
			arrivals = append(arrivals, next)
		}
	}
	return arrivals, nil
}

// worksAlready reports whether all replicas have the key of an identity, and it signs or is about to.
func worksAlready(identity *pb.Identity) bool {
	state := identity.GetSigning().GetState()
	signs := state == pb.SigningState_SIGNING_STATE_ACTIVE || state == pb.SigningState_SIGNING_STATE_LISTENING
	return signs && identity.GetReplicasWithoutKey() == 0
}

// createSecret creates the transfer secret of a node which is configured with none.
func (u *unpacker) createSecret() error {
	if u.secret != "" {
		return nil
	}
	u.secret = keyfile.SecretIn(filepath.Join(*u.Dir, keyfile.Dir))
	if err := u.secret.Create(); err != nil {
		return fmt.Errorf("%w; specify the node's --data-dir or its --key-transfer-secret-file", err)
	}
	return nil
}

func (u *unpacker) transfer(ctx context.Context, a *arrival) error {
	sealed, err := u.secret.Seal(a.Key, keyfile.Statement{Ticket: a.ticket, Records: a.Records})
	if err != nil {
		return err
	}
	a.request.Transfer = &pb.KeyTransfer{Ticket: a.ticket, SealedKey: sealed, Records: a.Records}
	_, err = nodeapi.Act(ctx, u.Client, pb.ActionServiceClient.ImportKey, a.request)
	return err
}
