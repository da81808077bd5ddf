package actions

import (
	"context"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// PruneData implements ActionService. It changes nothing if that would delete more labels than the request confirms.
func (s *Server) PruneData(ctx context.Context, r *pb.PruneDataRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	disks, err := snapshot.FindDisks(r.Disk)
	if err != nil {
		return nil, err
	}
	found, kept, err := s.planPrune(ctx, snapshot, disks, r)
	if err != nil {
		return nil, err
	}
	if r.Cancel {
		return s.cancelPrune(ctx, r, found)
	}
	if len(found) == 0 {
		none := fmt.Sprintf("No copy on %.512q can be deleted.", r.Disk)
		return nothingToDo(append(monitor.Listed(kept), none)...), nil
	}
	deleted := describeDeletions(found, kept, "unused")
	if err := deleted.checkConfirmed(r); err != nil {
		return nil, err
	}
	change := &pb.Change{
		Effects: append(deleted.effects, snapshot.DescribePruning(found)), Deletable: deleted.bytes,
		NeedsConfirmation: true,
	}
	prune := contract.PruneRequest{Deletions: deleted.copies}
	page := "/copies"
	if len(disks) == 1 {
		page = pageOfDisk(snapshot, disks[0])
	}
	return s.apply(ctx, r, change, plan{
		description: fmt.Sprintf("Verify and delete %s on %.512q", deleted.summary, r.Disk),
		terms:       prune, do: send(s, contract.PruneData(), prune), goal: deleted.goal(), page: page,
	})
}

// deletions is what a prune, a move or a drain deletes.
type deletions struct {
	copies []contract.Deletion
	// disks has the name of each disk with such a copy.
	disks   []string
	bytes   uint64
	summary string
	effects []string
}

func describeDeletions(found []monitor.Prunable, kept []string, adjective string) *deletions {
	d := new(deletions)
	var deleted []string
	for _, c := range found {
		d.copies = append(d.copies, c.Deletion)
		d.bytes += c.Bytes
		if !slices.Contains(d.disks, c.Disk) {
			d.disks = append(d.disks, c.Disk)
		}
		deleted = append(deleted, fmt.Sprintf("Deletes %s in %s.", humanize.IBytes(c.Bytes), c.Text))
	}
	d.summary = english.Plural(len(found), adjective+" copy", "") + " with " + humanize.IBytes(d.bytes)
	d.effects = slices.Concat(monitor.Listed(kept), monitor.Listed(deleted), []string{
		d.summary + " will be deleted, each after the active copy has been verified without it.",
	})
	return d
}

func (d *deletions) goal() *contract.ActionGoal {
	return &contract.ActionGoal{Deletions: d.copies, DeletedFrom: d.disks}
}

// confirmation is a request that may delete copies.
type confirmation interface {
	previewable
	GetDeletable() uint64
}

func (d *deletions) checkConfirmed(r confirmation) error {
	if isUnconfirmed(r) && d.bytes > r.GetDeletable() {
		return refused("this deletes %s, which is more than was confirmed; confirm it with %d as deletable",
			d.summary, d.bytes)
	}
	return nil
}

// auditSuffix returns the end of a move's entry in the audit.
func (d *deletions) auditSuffix() string {
	if d.bytes == 0 {
		return ""
	}
	return ", and delete " + d.summary
}

// moveRequest is a request to move identities or to drain disks.
type moveRequest interface {
	confirmation
	GetDelete() bool
}

// planOldCopies returns what a move deletes. It fails if that is more than the request confirms.
func planOldCopies(
	r moveRequest, snapshot *monitor.Snapshot, datasets []farm.Dataset, old monitor.CopyChoice,
) (*deletions, error) {
	if !r.GetDelete() {
		return &deletions{effects: []string{describeKeeping(datasets)}}, nil
	}
	found, kept := snapshot.PlanPrune(datasets, old)
	deleted := describeDeletions(found, kept, "old")
	return deleted, deleted.checkConfirmed(r)
}

// describeKeeping says what a move without a confirmation deletes. It withdraws only the confirmations of used copies.
func describeKeeping(datasets []farm.Dataset) string {
	confirmed := 0
	for i := range datasets {
		for _, c := range datasets[i].Copies {
			if c.Deletable > 0 && !c.Used {
				confirmed++
			}
		}
	}
	if confirmed == 0 {
		return keepsOldCopies
	}
	return fmt.Sprintf("%s of these identities will still be deleted, as confirmed earlier. To keep them, "+
		`run "smeshery disk prune DISK --cancel". No other copy is deleted.`,
		english.Plural(confirmed, "unused copy", ""))
}

func (s *Server) planPrune(
	ctx context.Context, snapshot *monitor.Snapshot, disks []*farm.Disk, r *pb.PruneDataRequest,
) (_ []monitor.Prunable, kept []string, err error) {
	var datasets []farm.Dataset
	if len(r.Identities) == 0 {
		datasets, err = s.Monitor.Datasets(ctx, disks)
	} else {
		datasets, err = s.datasetsOf(ctx, snapshot, r.Identities)
	}
	if err != nil {
		return nil, nil, err
	}
	choice := monitor.UnusedCopiesOn(disks)
	if r.Cancel { // a move may have the confirmation for a copy that is still in use
		choice = monitor.CopiesOn(disks)
	}
	found, kept := snapshot.PlanPrune(datasets, choice)
	return found, kept, nil
}

func (s *Server) datasetsOf(
	ctx context.Context, snapshot *monitor.Snapshot, patterns []string,
) ([]farm.Dataset, error) {
	identities, err := snapshot.FindAll(patterns)
	if err != nil {
		return nil, err
	}
	return s.Monitor.Datasets(ctx, nil, idsOf(identities)...)
}

func (s *Server) cancelPrune(
	ctx context.Context, r *pb.PruneDataRequest, found []monitor.Prunable,
) (*pb.Change, error) {
	var prune contract.PruneRequest
	for _, c := range found {
		if c.IsConfirmed {
			prune.Deletions = append(prune.Deletions, contract.Deletion{Node: c.Node, Copy: c.Copy})
		}
	}
	if len(prune.Deletions) == 0 {
		return nothingToDo(fmt.Sprintf("No copy on %.512q is to be deleted.", r.Disk)), nil
	}
	effect := fmt.Sprintf("%s to be deleted will be kept.",
		english.Plural(len(prune.Deletions), "copy that was", "copies that were"))
	change := &pb.Change{Effects: []string{effect}}
	description := fmt.Sprintf("Cancel the deletions on %.512q", r.Disk)
	return s.apply(ctx, r, change, plan{
		description: description, terms: prune, do: send(s, contract.PruneData(), prune),
	})
}
