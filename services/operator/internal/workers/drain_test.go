package workers

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// actions records the requests that change the node, and shows drains in the snapshot.
type actions struct {
	pb.ActionServiceClient
	*world
	refusal  error
	requests []proto.Message
}

func withActions(w *world) *actions {
	a := &actions{world: w}
	w.snapshot.Actions = a
	return a
}

func (a *actions) DrainDisk(
	_ context.Context, r *pb.DrainDiskRequest, _ ...grpc.CallOption,
) (*pb.DrainDiskResponse, error) {
	if a.refusal != nil || r.DryRun {
		return new(pb.DrainDiskResponse), a.refusal
	}
	a.requests = append(a.requests, r)
	worker, name, _ := strings.Cut(r.Disk, ":")
	for _, d := range a.snapshot.Work.Disks {
		if d.StorageWorker != r.Worker && (d.StorageWorker != worker || d.Name != name) {
			continue
		}
		d.Drain = nil
		if !r.Cancel {
			d.Drain = &pb.Progress{Done: 1, Total: 2}
		}
	}
	return new(pb.DrainDiskResponse), nil
}

func (a *actions) PruneData(_ context.Context, r *pb.PruneDataRequest, _ ...grpc.CallOption) (*pb.Change, error) {
	if a.refusal == nil {
		a.requests = append(a.requests, r)
	}
	return new(pb.Change), a.refusal
}

// expect saves the resource, and requires the requests of the next passes.
func (a *actions) expect(reason string, requests ...proto.Message) {
	a.t.Helper()
	a.requests = nil
	a.update(a.resource)
	a.run(reason, roleStorage)
	require.Len(a.t, a.requests, len(requests))
	for i, expected := range requests {
		require.True(a.t, proto.Equal(expected, a.requests[i]), "%v", a.requests[i])
	}
}

func TestDrain_FollowsTheOptionsOfADisk(t *testing.T) {
	w, s := runningRack(t)
	node := withActions(w)
	s.Spec.Disks[0].Drain = true
	node.expect(api.Ready, &pb.DrainDiskRequest{Disk: "rack:a"})
	require.Equal(t, "50%", s.Status.Disks[0].Drained)

	s.Spec.Disks[0].DrainOptions = api.DrainOptions{Destination: "rack:b", Rate: "100M", KeepDevice: true}
	node.refusal = errors.New("no such disk")
	node.expect("DrainFailed")
	node.refusal = nil
	node.expect(api.Ready, &pb.DrainDiskRequest{Disk: "rack:a", Destination: "rack:b", Rate: 1e8, KeepDevice: true})

	s.Spec.Disks[0].Drain = false
	node.expect(api.Ready, &pb.DrainDiskRequest{Disk: "rack:a", Cancel: true})
}

func TestDrain_OfAWorkerIsOneRequest(t *testing.T) {
	w, s := runningRack(t)
	node := withActions(w)
	s.Spec.Disks[0].Drain = true
	s.Spec.Drain = true
	s.Spec.DrainOptions.Destination = "other"
	node.expect(api.Ready, &pb.DrainDiskRequest{Worker: "rack", Destination: "other"})

	s.Spec.Drain = false
	node.expect(api.Ready, &pb.DrainDiskRequest{Disk: "rack:a"}, &pb.DrainDiskRequest{Disk: "rack:b", Cancel: true})
}

func TestPrune_IsRequestedOnce(t *testing.T) {
	w, s := runningRack(t)
	node := withActions(w)
	w.snapshot.Work.Disks[1].UnusedBytes = 800
	node.expect(api.Ready)
	s.Spec.Disks[1].Prune = s.Status.Disks[1].UnusedBytes
	node.refusal = errors.New("more than was confirmed")
	node.expect("PruneFailed")
	node.refusal = nil
	node.expect(api.Ready, &pb.PruneDataRequest{Disk: "rack:b", Deletable: 800})

	s.Spec.Disks[1].Prune = 0
	node.expect(api.Ready, &pb.PruneDataRequest{Disk: "rack:b", Cancel: true})
}
