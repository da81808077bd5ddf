package actions

import (
	"cmp"
	"context"
	"fmt"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// minRate keeps the readers of a slow copy from taking it for a dead one.
const minRate = 256 << 10

const keepsOldCopies = `Nothing is deleted. Add --delete for that, or run "smeshery disk prune DISK" afterwards.`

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
	GetDryRun() bool
	GetInitializable() uint32
}

// checkComputationConfirmed refuses to compute more than the dry run has shown. A source may have vanished since.
func checkComputationConfirmed(r computation, moves *monitor.Moves) error {
	if !r.GetDryRun() && moves.Initialized() > r.GetInitializable() {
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
	options := contract.DrainRequest{
		Cancel: r.Cancel, Destination: r.Destination, Rate: r.Rate, KeepDevice: r.KeepDevice,
	}
	out := &pb.DrainDiskResponse{Effects: []string{"The drain will be cancelled. " + stayWhereTheyAre}}
	description := "Cancel the drain of " + subject
	if !r.Cancel {
		moves, deleted, err := s.previewDrain(ctx, r, snapshot, disks, options)
		if err != nil {
			return nil, err
		}
		out = describeDrain(moves, deleted)
		options.MayCompute = moves.Computed
		options.Deletions = deleted.copies
		description = "Drain " + subject + describeRoute(r.Destination, r.Rate) + deleted.auditSuffix()
	}
	if !r.DryRun {
		out.Action, err = s.runAndRefresh(ctx, description, func(ctx context.Context) error {
			return s.drain(ctx, disks, options)
		})
	}
	return out, err
}

func (s *Server) previewDrain(
	ctx context.Context, r *pb.DrainDiskRequest, snapshot *monitor.Snapshot, disks []*farm.Disk,
	options contract.DrainRequest,
) (*monitor.Moves, *deletions, error) {
	data, err := s.Monitor.MoveInput(ctx, disks)
	if err != nil {
		return nil, nil, err
	}
	deleted, err := planOldCopies(r, snapshot, data.Datasets, monitor.CopiesOn(disks))
	if err != nil {
		return nil, nil, err
	}
	moves, err := snapshot.PlanDrain(disks, options, data)
	if err != nil {
		return nil, nil, err
	}
	return moves, deleted, checkComputationConfirmed(r, moves)
}

func describeDrain(moves *monitor.Moves, deleted *deletions) *pb.DrainDiskResponse {
	return &pb.DrainDiskResponse{
		Copied: moves.Copied, Initialized: moves.Initialized(), WithoutSpace: moves.WithoutSpace,
		Obstacle: moves.Obstacle, Effects: append(moves.Effects(), deleted.effects...),
		NeedsConfirmation: moves.NeedsConfirmation() || deleted.bytes > 0, Deletable: deleted.bytes,
	}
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
	return []*farm.Disk{disk}, fmt.Sprintf("disk %.512q", disk.Place), nil
}

// findRealDisk refuses a place at which no disk has been mounted yet.
func findRealDisk(snapshot *monitor.Snapshot, text string, choices ...monitor.DiskChoice) (*farm.Disk, error) {
	disk, err := snapshot.FindDisk(text, choices...)
	if err == nil && disk.Name == "" {
		return nil, status.Errorf(codes.NotFound, "no disk is known at %.80q: %s", text, disk.Status.Error)
	}
	return disk, err
}

// drain sends one request for all disks, so that no identity moves from one of them to another.
func (s *Server) drain(ctx context.Context, disks []*farm.Disk, options contract.DrainRequest) error {
	for _, disk := range disks {
		options.Disks = append(options.Disks, disk.Name)
	}
	return send(s, contract.DrainDisk(), options)(ctx)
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
	if r.Destination == "" {
		change := &pb.Change{Effects: []string{stayWhereTheyAre}}
		return s.apply(ctx, change, r.DryRun, "Cancel the move of "+selection, send(s, contract.MoveData(), move))
	}

	data, err := s.Monitor.MoveInput(ctx, nil, idsOf(identities)...)
	if err != nil {
		return nil, err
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
	change := &pb.Change{
		Effects: moves.Effects(), Deletable: deleted.bytes, Initialized: moves.Initialized(),
		NeedsConfirmation: moves.NeedsConfirmation() || deleted.bytes > 0,
	}
	if staying > 0 {
		change.Effects = append(change.Effects,
			fmt.Sprintf("%s already there, or will be initialized there.",
				english.Plural(staying, "identity is", "identities are")))
	}
	move.MayCompute = moves.Computed
	change.Effects = append(change.Effects, deleted.effects...)
	description := "Move " + selection + describeRoute(r.Destination, r.Rate) + deleted.auditSuffix()
	return s.apply(ctx, change, r.DryRun, description, send(s, contract.MoveData(), move))
}
