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

// drain starts or cancels the drain of each disk for which the node differs from the spec. It returns the first
// failure.
func (p *storagePass) drain(ctx context.Context) (problem error) {
	if p.snapshot.Available() != nil {
		return nil // nodeProblem reports it
	}
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	for _, d := range p.disks {
		rows := p.reported[d.Name]
		isDraining := merged(rows).Drain != nil
		if len(rows) == 0 || isDraining == d.Drain {
			continue
		}
		if err := p.requestDrain(ctx, &d); err != nil {
			problem = cmp.Or(problem, cluster.Problem("DrainFailed", "%s: %s", d.Name, status.Convert(err).Message()))
		}
	}
	return problem
}

// requestDrain begins with a dry run, because the node would write each refusal of a real request to its audit.
func (p *storagePass) requestDrain(ctx context.Context, d *disk) error {
	request := &pb.DrainDiskRequest{Disk: p.name + ":" + d.Name, Cancel: !d.Drain, DryRun: true}
	if _, err := p.snapshot.Actions.DrainDisk(ctx, request); err != nil {
		return err
	}
	request.DryRun = false
	_, err := p.snapshot.Actions.DrainDisk(ctx, request)
	return err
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
