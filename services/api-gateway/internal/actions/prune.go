package actions

import (
	"context"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// maxListedCopies is how many directories the effects of a change name, of each kind.
const maxListedCopies = 100

// PruneData implements ActionService. It changes nothing if that would delete more labels than the request confirms.
func (s *Server) PruneData(ctx context.Context, r *pb.PruneDataRequest) (*pb.Change, error) {
	found, kept, err := s.planPrune(ctx, r)
	if err != nil {
		return nil, err
	}
	if r.Cancel {
		return s.cancelPrune(ctx, r, found)
	}
	change := new(pb.Change)
	var prune contract.PruneRequest
	var deleted []string
	for _, c := range found {
		prune.Deletions = append(prune.Deletions, c.Deletion)
		change.Deletable += c.Bytes
		deleted = append(deleted, fmt.Sprintf("Deletes %s in %s.", humanize.IBytes(c.Bytes), c.Text))
	}
	summary := fmt.Sprintf("%d unused copies with %s", len(found), humanize.IBytes(change.Deletable))
	change.Effects = slices.Concat(listed(kept), listed(deleted), []string{
		summary + " are deleted, each after the copy in use was verified without it.",
	})
	change.NeedsConfirmation = len(found) > 0
	if !r.DryRun && change.Deletable > r.Deletable {
		return nil, refused("this deletes %s, which is more than was confirmed; confirm it with %d as deletable",
			summary, change.Deletable)
	}
	description := fmt.Sprintf("Verify and delete %s on %.512q", summary, r.Disk)
	return s.apply(ctx, change, r.DryRun, description, send(s, contract.PruneData(), prune))
}

func (s *Server) planPrune(ctx context.Context, r *pb.PruneDataRequest) ([]monitor.Prunable, []string, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, nil, err
	}
	disks, err := snapshot.FindDisks(r.Disk)
	if err != nil {
		return nil, nil, err
	}
	var datasets []activation.Dataset
	if len(r.Identities) == 0 {
		datasets, err = s.Monitor.Datasets(ctx, disks)
	} else {
		datasets, err = s.datasetsOf(ctx, snapshot, r.Identities)
	}
	if err != nil {
		return nil, nil, err
	}
	found, kept := snapshot.PlanPrune(disks, datasets)
	return found, kept, nil
}

func (s *Server) datasetsOf(
	ctx context.Context, snapshot *monitor.Snapshot, patterns []string,
) ([]activation.Dataset, error) {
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
	effect := fmt.Sprintf("%d copies that were to be deleted are kept.", len(prune.Deletions))
	change := &pb.Change{Effects: []string{effect}}
	description := fmt.Sprintf("Cancel the deletions on %.512q", r.Disk)
	return s.apply(ctx, change, r.DryRun, description, send(s, contract.PruneData(), prune))
}

// listed shortens a list of sentences.
func listed(sentences []string) []string {
	if len(sentences) <= maxListedCopies {
		return sentences
	}
	return append(sentences[:maxListedCopies], fmt.Sprintf("%d more are like these.", len(sentences)-maxListedCopies))
}
