package actions

import (
	"cmp"
	"context"
	"fmt"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// ReplaceDisk implements ActionService.
func (s *Server) ReplaceDisk(ctx context.Context, r *pb.ReplaceDiskRequest) (*pb.Change, error) {
	if err := cmp.Or(checkRate(r.Rate), s.checkPlacement(ctx, r.Destination)); err != nil {
		return nil, err
	}
	preview, err := s.previewSuccessor(ctx, r)
	if err != nil {
		return nil, err
	}
	snapshot, old, err := s.findReplaced(ctx, r)
	if err != nil {
		return nil, err
	}
	isInPlace := r.Destination == ""
	if isInPlace && old.Mounted {
		return nil, refused(
			"%.512s is still mounted; mount the new disk in its place, or name the new disk (--with)", old.Place)
	}
	var added []farm.Disk
	if isInPlace && snapshot.SuccessorOf(old) == nil {
		added = append(added, farm.Disk{
			Name: "successor", Place: old.Place, Mounted: true, Listed: true, Seen: s.Node.Now(),
			Worker: old.Worker, Status: preview.Status, Capacity: preview.Status.FreeForData,
		})
	}
	disks := []*farm.Disk{old}
	if err := checkLeaves(snapshot, disks, r.Destination); err != nil {
		return nil, err
	}
	options := contract.DrainRequest{
		Disks: namesOfDisks(disks), Destination: cmp.Or(r.Destination, old.Place.String()), Rate: r.Rate,
	}
	data, err := s.Monitor.MoveInput(ctx, disks)
	if err != nil {
		return nil, err
	}
	moves, err := snapshot.PlanDrain(disks, options, data, added...)
	if err = cmp.Or(err, checkAllFit(moves, options.Destination)); err != nil {
		return nil, err
	}
	if err := checkComputationConfirmed(r, moves); err != nil {
		return nil, err
	}

	change := describeMoves(moves, new(deletions))
	options.MayCompute = moves.Computed
	addDoubt(change, &preview)
	description := fmt.Sprintf("Replace disk %.512q, moving its identities", old.Place) +
		describeRoute(options.Destination, r.Rate)
	replace := func(ctx context.Context) error {
		// The drain comes first, so that the free space of the new disk is never on offer for other identities.
		if err := send(s, contract.DrainDisk(), options)(ctx); err != nil || len(added) == 0 {
			return err
		}
		return send(s, contract.ConfigureDisk(), contract.DiskRequest{Place: old.Place.String()})(ctx)
	}
	return s.apply(ctx, r, change, plan{
		description: description, terms: []any{options, moves.Adopted}, do: replace,
		goal: &contract.ActionGoal{Drained: options.Disks, Destination: options.Destination},
		page: pageOfDisk(snapshot, old),
	})
}

func (s *Server) findReplaced(
	ctx context.Context, r *pb.ReplaceDiskRequest,
) (*monitor.Snapshot, *farm.Disk, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, nil, err
	}
	old, err := findRealDisk(snapshot, r.Disk, monitor.AwaitsDrain, monitor.IsMissed, monitor.IsMounted)
	return snapshot, old, err
}

// previewSuccessor asks the worker what is mounted in the place of a disk, unless the successor is named. The
// worker also announces that, so the next snapshot has a swap that was made a moment ago.
func (s *Server) previewSuccessor(ctx context.Context, r *pb.ReplaceDiskRequest) (contract.DiskResult, error) {
	_, old, err := s.findReplaced(ctx, r)
	if err != nil || r.Destination != "" {
		return contract.DiskResult{}, err
	}
	preview := contract.DiskRequest{Place: old.Place.String(), DryRun: true}
	result, err := request(ctx, s.Node, contract.ConfigureDisk(), preview)
	if err != nil {
		return result, statusOf(err).Err()
	}
	return result, nil
}
