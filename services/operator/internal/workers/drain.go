package workers

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// drainTimeout bounds the calls of one pass, which delay other storage workers.
const drainTimeout = 10 * time.Second

// drain starts and cancels drains until the node has those of the spec.
func (p *storagePass) drain(ctx context.Context) (problem error) {
	if p.snapshot.Available() != nil {
		return nil // nodeProblem reports it
	}
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	for _, d := range p.disks {
		if rows := p.reported[d.Name]; len(rows) == 0 || d.Drain == (merged(rows).Drain != nil) {
			continue
		}
		// The node would write each refusal to its audit, except that of a dry run.
		r := &pb.DrainDiskRequest{Disk: p.name + ":" + d.Name, Cancel: !d.Drain, DryRun: true}
		_, err := p.snapshot.Actions.DrainDisk(ctx, r)
		r.DryRun = false
		if err == nil {
			_, err = p.snapshot.Actions.DrainDisk(ctx, r)
		}
		if err != nil {
			problem = cmp.Or(problem, cluster.Problem("DrainFailed", "%s: %s", d.Name, status.Convert(err).Message()))
		}
	}
	return problem
}

// drained returns DiskStatus.Drained.
func drained(p *pb.Progress) string {
	switch {
	case p == nil:
		return ""
	case p.Done >= p.Total:
		return api.Complete
	}
	return fmt.Sprintf("%d%%", int(min(99, 100*float64(p.Done)/float64(p.Total))))
}
