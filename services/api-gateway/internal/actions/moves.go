package actions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// minRate keeps the readers of a slow copy from taking it for a dead one.
const minRate = 256 << 10

const keepsOldCopies = "Nothing is deleted, unless you choose to delete the old copies (--delete), " +
	`or run "smeshery disk prune DISK" afterwards.`

const stayWhereTheyAre = "The identities stay on their current disks, and no more copies are deleted."

func checkRate(rate uint64) error {
	if rate != 0 && rate < minRate {
		return invalid("rate is %s per second, expected at least %s", humanize.IBytes(rate), humanize.IBytes(minRate))
	}
	return nil
}

// describeRoute returns the end of an entry of the audit.
func describeRoute(destination string, rate uint64) (text string) {
	if destination != "" {
		text += fmt.Sprintf(" to %.512q", destination)
	}
	if rate > 0 {
		text += fmt.Sprintf(", at up to %s per second", humanize.IBytes(rate))
	}
	return text
}

// computation is a request that may lead to computing labels.
type computation interface {
	previewable
	GetInitializable() uint32
}

// checkComputationConfirmed refuses to compute more than the dry run has shown. A source may have vanished since.
func checkComputationConfirmed(r computation, moves *monitor.Moves) error {
	if isUnconfirmed(r) && moves.Initialized() > r.GetInitializable() {
		return refused("no disk can now supply the labels of %s, and computing them was not confirmed; "+
			"repeat the command, or confirm it with that number as initializable",
			english.Plural(int(moves.Initialized()), "identity", ""))
	}
	return nil
}

// DrainDisk implements ActionService.
func (s *Server) DrainDisk(ctx context.Context, r *pb.DrainDiskRequest) (*pb.DrainDiskResponse, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err = cmp.Or(err, checkRate(r.Rate), s.checkPlacement(ctx, r.Destination)); err != nil {
		return nil, err
	}
	disks, subject, err := disksToDrain(snapshot, r)
	if err != nil {
		return nil, err
	}
	out := new(pb.DrainDiskResponse)
	var change *pb.Change
	if r.Cancel {
		change, err = s.cancelDrain(ctx, r, disks, subject)
	} else {
		change, err = s.startDrain(ctx, r, snapshot, disks, subject, out)
	}
	if err != nil {
		return nil, err
	}
	out.Action = change.Action
	out.Effects = change.Effects
	out.NeedsConfirmation = change.NeedsConfirmation
	out.Deletable = change.Deletable
	out.Initialized = change.Initialized
	out.Confirmation = change.Confirmation
	out.NothingToDo = change.NothingToDo
	return out, nil
}

func (s *Server) cancelDrain(
	ctx context.Context, r *pb.DrainDiskRequest, disks []*farm.Disk, subject string,
) (*pb.Change, error) {
	if !slices.ContainsFunc(disks, monitor.IsDraining) {
		return nothingToDo("There is no drain of " + subject + "."), nil
	}
	drain := contract.DrainRequest{Disks: namesOfDisks(disks), Cancel: true}
	change := &pb.Change{Effects: []string{"The drain will be cancelled. " + stayWhereTheyAre}}
	return s.apply(ctx, r, change, plan{
		description: "Cancel the drain of " + subject, terms: drain, do: send(s, contract.DrainDisk(), drain),
	})
}

// startDrain also writes the counts of its forecast to out.
func (s *Server) startDrain(
	ctx context.Context, r *pb.DrainDiskRequest, snapshot *monitor.Snapshot, disks []*farm.Disk, subject string,
	out *pb.DrainDiskResponse,
) (*pb.Change, error) {
	if err := checkLeaves(snapshot, disks, r.Destination); err != nil {
		return nil, err
	}
	data, err := s.Monitor.MoveInput(ctx, disks)
	if err != nil {
		return nil, err
	}
	deleted, err := planOldCopies(r, snapshot, data.Datasets, monitor.CopiesOn(disks))
	if err != nil {
		return nil, err
	}
	// One request has all disks, so that no identity moves from one of them to another.
	drain := contract.DrainRequest{
		Disks: namesOfDisks(disks), Destination: r.Destination, Rate: r.Rate, KeepDevice: r.KeepDevice,
	}
	moves, err := snapshot.PlanDrain(disks, drain, data)
	if err != nil {
		return nil, err
	}
	if err := checkComputationConfirmed(r, moves); err != nil {
		return nil, err
	}
	out.Copied = moves.Copied
	out.WithoutSpace = moves.WithoutSpace
	out.Obstacle = moves.Obstacle

	drain.MayCompute = moves.Computed
	drain.Deletions = deleted.copies
	goal := deleted.goal()
	goal.Drained = drain.Disks
	goal.Destination = r.Destination
	page := pageOfDisk(snapshot, disks[0])
	if r.Worker != "" {
		page = pageOfMachine(r.Worker)
	}
	return s.apply(ctx, r, describeMoves(moves, deleted), plan{
		description: "Drain " + subject + describeRoute(r.Destination, r.Rate) + deleted.auditSuffix(),
		terms:       []any{drain, moves.WithoutSpace, moves.Adopted}, do: send(s, contract.DrainDisk(), drain),
		goal: goal, page: page,
	})
}

// checkLeaves refuses a destination that has only the disks which are drained. A missing disk may get a successor.
func checkLeaves(snapshot *monitor.Snapshot, drained []*farm.Disk, destination string) error {
	if destination == "" {
		return nil
	}
	targets, err := snapshot.FindDisks(destination)
	if err != nil {
		return err
	}
	isMounted := slices.ContainsFunc(targets, monitor.IsMounted)
	isAnother := func(target *farm.Disk) bool { return target.Mounted && !slices.Contains(drained, target) }
	if isMounted && !slices.ContainsFunc(targets, isAnother) {
		return invalid("%.512q is itself being drained; choose another destination", destination)
	}
	return nil
}

// describeMoves returns the preview of a drain or a move.
func describeMoves(moves *monitor.Moves, deleted *deletions) *pb.Change {
	change := &pb.Change{
		Effects: moves.Effects(), Deletable: deleted.bytes, Initialized: moves.Initialized(),
		NeedsConfirmation: moves.NeedsConfirmation() || deleted.bytes > 0,
	}
	if moves.WithoutSpace > 0 {
		change.Effects = append(change.Effects, fmt.Sprintf("The drain cannot finish until there is free space for %s.",
			english.Plural(int(moves.WithoutSpace), "more identity", "")))
	}
	change.Effects = append(change.Effects, deleted.effects...)
	return change
}

// disksToDrain returns the disks of a request, and their name for the audit.
func disksToDrain(snapshot *monitor.Snapshot, r *pb.DrainDiskRequest) (_ []*farm.Disk, subject string, _ error) {
	if r.Worker != "" {
		disks := snapshot.DisksOf(r.Worker)
		if len(disks) == 0 {
			return nil, "", status.Errorf(codes.NotFound, `storage worker %.80q has no disks; see "smeshery disk list"`,
				r.Worker)
		}
		return disks, fmt.Sprintf("storage worker %q", r.Worker), nil
	}
	choices := []monitor.DiskChoice{monitor.AwaitsDrain, monitor.IsMissed, monitor.IsMounted}
	if r.Cancel {
		choices = []monitor.DiskChoice{monitor.IsDraining}
	}
	disk, err := findRealDisk(snapshot, r.Disk, choices...)
	if err != nil {
		return nil, "", err
	}
	return []*farm.Disk{disk}, fmt.Sprintf("disk %.512q", snapshot.NameOf(disk)), nil
}

// findRealDisk refuses a place at which no disk has been mounted yet.
func findRealDisk(snapshot *monitor.Snapshot, text string, choices ...monitor.DiskChoice) (*farm.Disk, error) {
	disk, err := snapshot.FindDisk(text, choices...)
	if err == nil && disk.Name == "" {
		return nil, status.Errorf(codes.NotFound, "no disk is known at %.80q: %s", text, disk.Status.Error)
	}
	return disk, err
}

func namesOfDisks(disks []*farm.Disk) []string {
	return slicesx.Map(disks, func(disk **farm.Disk) string { return (*disk).Name })
}

// checkAllFit refuses a destination at which some identities would wait for ever. moves may be nil.
func checkAllFit(moves *monitor.Moves, destination string) error {
	if moves == nil || moves.WithoutSpace == 0 {
		return nil
	}
	if moves.FitsOnlyOnOwnDevice {
		return refused("%.512q has free space only on the same physical device; choose a disk on another one",
			destination)
	}
	hint := ""
	if len(moves.PassedOver) > 0 {
		hint = ". " + moves.PassedOver[0]
	}
	return refused("%.512q has free space for only %d of the %d identities%s",
		destination, moves.Copied+moves.Initialized(), moves.Copied+moves.Initialized()+moves.WithoutSpace, hint)
}

// MoveIdentities implements ActionService.
func (s *Server) MoveIdentities(ctx context.Context, r *pb.MoveIdentitiesRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err = cmp.Or(err, checkRate(r.Rate), s.checkPlacement(ctx, r.Destination)); err != nil {
		return nil, err
	}
	identities, err := snapshot.FindAll(r.Identities)
	if err != nil {
		return nil, err
	}
	selection := describeSelection(identities, r.Identities)
	move := contract.MoveRequest{Nodes: idsOf(identities), Destination: r.Destination, Rate: r.Rate}
	data, err := s.Monitor.MoveInput(ctx, nil, idsOf(identities)...)
	if err != nil {
		return nil, err
	}
	if r.Destination == "" {
		if !slices.ContainsFunc(data.Datasets, hasMoveToCancel) {
			return nothingToDo("There is no move of " + selection + "."), nil
		}
		return s.apply(ctx, r, &pb.Change{Effects: []string{stayWhereTheyAre}}, plan{
			description: "Cancel the move of " + selection, terms: move, do: send(s, contract.MoveData(), move),
		})
	}

	deleted, err := planOldCopies(r, snapshot, data.Datasets, monitor.CopiesLeftFor(r.Destination))
	if err != nil {
		return nil, err
	}
	move.Deletions = deleted.copies
	moves, staying := snapshot.PlanMove(data, &move)
	if err := cmp.Or(checkAllFit(moves, r.Destination), checkComputationConfirmed(r, moves)); err != nil {
		return nil, err
	}
	change := describeMoves(moves, deleted)
	if staying > 0 {
		change.Effects = append(change.Effects,
			fmt.Sprintf("%s already there, or will be initialized there.",
				english.Plural(staying, "identity is", "identities are")))
	}
	move.MayCompute = moves.Computed
	goal := deleted.goal()
	goal.Moved = move.Nodes
	goal.Destination = r.Destination
	return s.apply(ctx, r, change, plan{
		description: "Move " + selection + describeRoute(r.Destination, r.Rate) + deleted.auditSuffix(),
		terms:       []any{move, moves.Adopted}, do: send(s, contract.MoveData(), move),
		goal: goal, page: pageOfIdentities(identities...),
	})
}

// hasMoveToCancel also holds for an identity that would return to where it was moved, or has copies to be deleted.
func hasMoveToCancel(data farm.Dataset) bool {
	isToBeDeleted := func(c farm.Copy) bool { return c.Deletable > 0 }
	return data.MoveTo != "" || data.MovedTo != "" || slices.ContainsFunc(data.Copies, isToBeDeleted)
}
