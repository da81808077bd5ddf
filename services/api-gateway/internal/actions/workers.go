package actions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/fvbommel/sortorder"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/shell"
)

// InviteWorker implements ActionService. The token is in the reply only, and neither in the audit nor in the log.
func (s *Server) InviteWorker(ctx context.Context, r *pb.InviteWorkerRequest) (*pb.Change, error) {
	snapshot := s.Monitor.Current(ctx) // only a hint depends on it
	var err error
	change := new(pb.Change)
	role := cmp.Or(r.Role, pb.WorkerRole_WORKER_ROLE_STORAGE).Name()
	description := fmt.Sprintf("Invite %s worker %.80q", role, r.Name)
	change.Action, err = s.runAudited(ctx, description, func(ctx context.Context) error {
		invited := contract.InviteRequest{Name: r.Name, Role: role}
		invitation, err := request(ctx, s.Node, contract.InviteWorker(), invited)
		if err != nil {
			return err
		}
		change.Token = invitation.Token
		change.Command = shell.Command("smeshery", "run", role+"-worker", invitation.Address, "--token", change.Token)
		change.Effects = []string{fmt.Sprintf("The token is single-use and valid until %s. "+
			"Run this command on the new machine.",
			invitation.Expires.UTC().Format(time.RFC3339))}
		return nil
	})
	if role == contract.StorageRole && snapshot.IsWorkerRunning(r.Name) {
		change.Effects = append([]string{"A worker with this name is running. It will be locked out when the new " +
			"machine joins."},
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
	change := &pb.Change{Effects: []string{
		`All workers on this server will be disconnected. It cannot be invited until you run "smeshery worker admit ` +
			shell.Quote(r.Name) + `".`,
	}}
	if identities := snapshot.IdentitiesOn(snapshot.DisksOf(r.Name)); len(identities) > 0 {
		change.NeedsConfirmation = true
		change.Effects = append(change.Effects, fmt.Sprintf("%s data there, and will no longer be able to prove. "+
			`"smeshery worker drain" copies their labels only before the revocation.`,
			english.Plural(len(identities), "identity has its", "identities have their")))
	}
	confirmLossOfRivals(change, snapshot.RivalBytesOn(snapshot.DisksOf(r.Name)...))
	enrolled, err := request(ctx, s.Node, contract.ListEnrollments(), contract.None{})
	if err != nil {
		return nil, statusOf(err).Err()
	}
	if !slices.ContainsFunc(enrolled.Workers, func(e contract.Enrollment) bool { return e.Name == r.Name }) {
		change.NeedsConfirmation = true
		change.Effects[0] = "No worker with this name has a certificate or an invitation, so check its spelling. " +
			"The revocation only prevents later invitations."
	}
	description := fmt.Sprintf("Revoke server %.80q", r.Name)
	revoke := send(s, contract.RevokeWorker(), contract.WorkerName{Name: r.Name})
	return s.apply(ctx, change, r.DryRun, description, revoke)
}

// AdmitWorker implements ActionService.
func (s *Server) AdmitWorker(ctx context.Context, r *pb.AdmitWorkerRequest) (*pb.Change, error) {
	change := &pb.Change{Effects: []string{
		"The server can be invited again, which the Kubernetes operator does automatically. Its old keys stay invalid.",
	}}
	admit := send(s, contract.AdmitWorker(), contract.WorkerName{Name: r.Name})
	return s.apply(ctx, change, r.DryRun, fmt.Sprintf("Admit server %.80q", r.Name), admit)
}

// ListWorkers implements ActionService.
func (s *Server) ListWorkers(ctx context.Context, _ *pb.ListWorkersRequest) (*pb.ListWorkersResponse, error) {
	snapshot, err := s.Monitor.RecentComplete(ctx)
	if err != nil {
		return nil, err
	}
	enrolled, err := request(ctx, s.Node, contract.ListEnrollments(), contract.None{})
	if err != nil {
		return nil, statusOf(err).Err()
	}
	out := &pb.ListWorkersResponse{Workers: slices.Clone(snapshot.Work(0).StorageWorkers), Revoked: enrolled.Revoked}
	for _, entry := range enrolled.Workers {
		out.Enrollments = append(out.Enrollments, &pb.Enrollment{
			Name: entry.Name, Role: pb.WorkerRoleNamed(entry.Role), OtherProtocol: entry.OtherProtocol,
			Joined: timestampUnlessZero(entry.Joined), InvitedUntil: timestampUnlessZero(entry.InvitedUntil),
		})
		hasDisks := slices.ContainsFunc(out.Workers, func(w *pb.StorageWorker) bool { return w.Name == entry.Name })
		if entry.Role == contract.StorageRole && !hasDisks {
			out.Workers = append(out.Workers, &pb.StorageWorker{
				Name: entry.Name, Running: snapshot.IsWorkerRunning(entry.Name),
				State: snapshot.MachineState(entry.Name),
			})
		}
	}
	slices.SortFunc(out.Workers, func(a, b *pb.StorageWorker) int { return sortorder.NaturalCompare(a.Name, b.Name) })
	slices.SortStableFunc(out.Enrollments, func(a, b *pb.Enrollment) int {
		return sortorder.NaturalCompare(a.Name, b.Name)
	})
	slices.SortFunc(out.Revoked, sortorder.NaturalCompare)
	return out, nil
}

func timestampUnlessZero(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}
