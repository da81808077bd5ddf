package workers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// requestTimeout bounds the calls of one pass, which delay other storage workers.
const requestTimeout = 10 * time.Second

func (p *storagePass) readAccepted() {
	p.accepted = make(map[string]*api.Accepted)
	for _, d := range p.worker.Spec.Disks {
		p.accepted[d.Name] = new(api.Accepted)
	}
	for _, d := range p.worker.Status.Disks {
		p.accepted[d.Name] = &d.Accepted
	}
}

// sendRequests asks the node for the drains and prunes of the spec that it lacks, and cancels the other drains. It
// returns the first failure.
func (p *storagePass) sendRequests(ctx context.Context) (problem error) {
	if p.snapshot.Available() != nil {
		return nil // nodeProblem reports it
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if p.worker.Spec.Drain {
		problem = p.drainWorker(ctx)
	}
	for _, d := range p.worker.Spec.Disks {
		if len(p.reported[d.Name]) == 0 {
			continue
		}
		if !p.worker.Spec.Drain {
			problem = cmp.Or(problem, p.drainDisk(ctx, &d))
		}
		problem = cmp.Or(problem, p.prune(ctx, &d))
	}
	return problem
}

// drainWorker sends one request for all disks, so that no identity moves from one of them to another.
func (p *storagePass) drainWorker(ctx context.Context) error {
	spec := &p.worker.Spec
	lacksDrain := func(d api.Disk) bool {
		row := merged(p.reported[d.Name])
		isKnown := row.Size > 0 || row.Identities > 0 // the node drains no place at which nothing was ever mounted
		return isKnown && !p.isDrainedWith(d.Name, spec.DrainOptions)
	}
	if !slices.ContainsFunc(spec.Disks, lacksDrain) {
		return nil
	}
	request := drainRequest(spec.DrainOptions)
	request.Worker = p.name
	if err := p.requestDrain(ctx, request); err != nil {
		return cluster.Problem("DrainFailed", "%s", status.Convert(err).Message())
	}
	for _, accepted := range p.accepted {
		accepted.DrainOptions = spec.DrainOptions
	}
	return nil
}

// drainDisk starts, changes or cancels the drain of a disk.
func (p *storagePass) drainDisk(ctx context.Context, d *api.Disk) error {
	var options api.DrainOptions
	followsSpec := merged(p.reported[d.Name]).Drain == nil
	if d.Drain {
		options = d.DrainOptions
		followsSpec = p.isDrainedWith(d.Name, options)
	}
	if followsSpec {
		return nil
	}
	request := drainRequest(options)
	request.Disk = p.name + ":" + d.Name
	request.Cancel = !d.Drain
	if err := p.requestDrain(ctx, request); err != nil {
		return cluster.Problem("DrainFailed", "%s: %s", d.Name, status.Convert(err).Message())
	}
	p.accepted[d.Name].DrainOptions = options
	return nil
}

func (p *storagePass) isDrainedWith(disk string, options api.DrainOptions) bool {
	return merged(p.reported[disk]).Drain != nil && p.accepted[disk].DrainOptions == options
}

func drainRequest(options api.DrainOptions) *pb.DrainDiskRequest {
	return &pb.DrainDiskRequest{
		Destination: options.Destination, Rate: options.Rate.BytesPerSecond(), KeepDevice: options.KeepDevice,
	}
}

// requestDrain begins with a dry run, because the node would write each refusal of a real request to its audit.
func (p *storagePass) requestDrain(ctx context.Context, request *pb.DrainDiskRequest) error {
	request.DryRun = true
	if _, err := p.snapshot.Actions.DrainDisk(ctx, request); err != nil {
		return err
	}
	request.DryRun = false
	_, err := p.snapshot.Actions.DrainDisk(ctx, request)
	return err
}

// prune sends each value of the spec once, so that it does not confirm copies that become unused later.
func (p *storagePass) prune(ctx context.Context, d *api.Disk) error {
	accepted := p.accepted[d.Name]
	if d.Prune == accepted.Prune {
		return nil
	}
	request := &pb.PruneDataRequest{Disk: p.name + ":" + d.Name, Deletable: uint64(d.Prune), Cancel: d.Prune == 0}
	if _, err := p.snapshot.Actions.PruneData(ctx, request); err != nil {
		return cluster.Problem("PruneFailed", "%s: %s", d.Name, status.Convert(err).Message())
	}
	accepted.Prune = d.Prune
	return nil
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
