package actions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// InviteWorker implements ActionService. The token is in the reply only, and neither in the audit nor in the log.
func (s *Server) InviteWorker(ctx context.Context, r *pb.InviteWorkerRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	change := new(pb.Change)
	description := fmt.Sprintf("Invite storage worker %.80q", r.Name)
	change.Action, err = s.runAudited(ctx, description, func(ctx context.Context) error {
		invitation, err := request(ctx, s.Node, contract.InviteWorker(), contract.WorkerName{Name: r.Name})
		if err != nil {
			return err
		}
		change.Command = fmt.Sprintf("smeshery run storage-worker %s --token %s",
			invitation.Address, invitation.Token)
		change.Effects = []string{fmt.Sprintf("The token works once, until %s. Run this command on the new machine.",
			invitation.Expires.UTC().Format(time.RFC3339))}
		return nil
	})
	if snapshot.IsWorkerRunning(r.Name) {
		change.Effects = append([]string{"A worker with this name runs. It is locked out when the new machine joins."},
			change.Effects...)
	}
	return change, err
}

// RevokeWorker implements ActionService.
func (s *Server) RevokeWorker(ctx context.Context, r *pb.RevokeWorkerRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	change := &pb.Change{Effects: []string{"The worker is disconnected, and needs a new invitation to return."}}
	if identities := snapshot.IdentitiesOn(snapshot.DisksOf(r.Name)); len(identities) > 0 {
		change.NeedsConfirmation = true
		change.Effects = append(change.Effects, fmt.Sprintf(`%d identities have their data there, and can no longer `+
			`prove. "smeshery worker drain" copies their labels only before the revocation.`, len(identities)))
	}
	description := fmt.Sprintf("Revoke storage worker %.80q", r.Name)
	revoke := send(s, contract.RevokeWorker(), contract.WorkerName{Name: r.Name})
	return s.apply(ctx, change, r.DryRun, description, revoke)
}

// ListWorkers implements ActionService.
func (s *Server) ListWorkers(ctx context.Context, _ *pb.ListWorkersRequest) (*pb.ListWorkersResponse, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	enrolled, err := request(ctx, s.Node, contract.ListEnrollments(), contract.None{})
	if err != nil {
		return nil, statusOf(err).Err()
	}
	out := new(pb.ListWorkersResponse)
	byName := make(map[string]*pb.StorageWorker)
	for _, withDisks := range snapshot.Work(0).StorageWorkers {
		byName[withDisks.Name] = proto.CloneOf(withDisks)
		out.Workers = append(out.Workers, byName[withDisks.Name])
	}
	for _, entry := range enrolled.Workers {
		worker := byName[entry.Name]
		if worker == nil {
			worker = &pb.StorageWorker{Name: entry.Name, Running: snapshot.IsWorkerRunning(entry.Name)}
			out.Workers = append(out.Workers, worker)
		}
		worker.Joined = timestampUnlessZero(entry.Joined)
		worker.InvitedUntil = timestampUnlessZero(entry.InvitedUntil)
	}
	slices.SortFunc(out.Workers, func(a, b *pb.StorageWorker) int { return cmp.Compare(a.Name, b.Name) })
	return out, nil
}

func timestampUnlessZero(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}
