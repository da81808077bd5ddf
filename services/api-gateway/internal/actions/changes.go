package actions

import (
	"cmp"
	"context"
	"fmt"

	"github.com/dustin/go-humanize"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SetUnits implements ActionService. It plans the change for all identities first, and changes nothing if that would
// delete more labels than the request confirms.
func (s *Server) SetUnits(ctx context.Context, r *pb.SetUnitsRequest) (*pb.SetUnitsResponse, error) {
	if r.Units == 0 {
		return nil, invalid("units is missing")
	}
	if err := s.checkUnits(r.Units); err != nil {
		return nil, err
	}
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	identities, err := snapshot.FindAll(r.Identities)
	if err != nil {
		return nil, err
	}
	datasets, err := s.Monitor.Datasets(ctx, nil, idsOf(identities)...)
	if err != nil {
		return nil, err
	}
	changes, err := snapshot.PlanUnits(identities, datasets, r.Units)
	if err != nil {
		return nil, err
	}
	description := fmt.Sprintf("Set the units of %s to %d", describeSelection(identities, r.Identities), r.Units)
	deleted, err := s.checkDeletionConfirmed(r, changes)
	if err != nil {
		return nil, err
	}
	if deleted > 0 {
		description += fmt.Sprintf(", deleting up to %s of labels beyond them", humanize.IBytes(deleted))
	}
	change, err := s.apply(ctx, r, new(pb.Change), plan{
		description: description, terms: []any{idsOf(identities), deleted},
		do:   func(ctx context.Context) error { return s.resize(ctx, identities, changes) },
		goal: &contract.ActionGoal{Initialized: idsOf(identities), Units: r.Units},
		page: pageOfIdentities(identities...),
	})
	return &pb.SetUnitsResponse{
		Action: change.GetAction(), Changes: changes, Confirmation: change.GetConfirmation(),
	}, err
}

// resize stores the new size of each identity, with the bytes that it may delete. It stops at the first failure.
func (s *Server) resize(ctx context.Context, identities []*activation.IdentityStep, changes []*pb.SizeChange) error {
	return s.configureAll(ctx, identities, func(i int, o *contract.IdentityOptions) {
		o.Units = changes[i].To
		o.Shrink = changes[i].Deletable > 0
		o.Deletable = changes[i].Deletable
	})
}

// checkDeletionConfirmed returns the most bytes that changes delete, or an error if the request confirms fewer.
func (s *Server) checkDeletionConfirmed(r *pb.SetUnitsRequest, changes []*pb.SizeChange) (deleted uint64, _ error) {
	var lostBytes uint64
	for _, c := range changes {
		deleted += c.Deletable
		lostBytes += s.bytesOf(c.From - min(c.From, c.To))
	}
	// A request without a number of bytes confirms only the whole units that the identities lose.
	limit := cmp.Or(r.Deletable, lostBytes)
	covered := r.Shrink && deleted <= limit
	if deleted > 0 && !covered && isUnconfirmed(r) {
		return 0, status.Errorf(codes.FailedPrecondition, "this deletes up to %s of labels, which is more than was "+
			"confirmed; confirm it with shrink, and %d as deletable", humanize.IBytes(deleted), deleted)
	}
	return deleted, nil
}

func idsOf(identities []*activation.IdentityStep) []wire.NodeID {
	return slicesx.Map(identities, func(s **activation.IdentityStep) wire.NodeID { return (*s).Node })
}
