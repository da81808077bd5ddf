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
	role := cmp.Or(r.Role, pb.WorkerRole_WORKER_ROLE_STORAGE).Name()
	if r.DryRun {
		check := contract.InviteRequest{Name: r.Name, Role: role, DryRun: true}
		if _, err := request(ctx, s.Node, contract.InviteWorker(), check); err != nil {
			return nil, statusOf(err).Err()
		}
	}
	enrolled, err := request(ctx, s.Node, contract.ListEnrollments(), contract.None{})
	if err != nil {
		return nil, statusOf(err).Err()
	}
	var earlier contract.Enrollment
	for _, entry := range enrolled.Workers {
		if entry.Name == r.Name && entry.Role == role {
			earlier = entry
		}
	}
	change := new(pb.Change)
	if !earlier.InvitedUntil.IsZero() {
		change.Effects = append(change.Effects, "This worker has an open invitation, whose token will stop working.")
	}
	if !earlier.Joined.IsZero() {
		change.Effects = append(change.Effects,
			"A machine has joined with this name. It will be locked out when another one uses the new token.")
	}
	change.NeedsConfirmation = len(change.Effects) > 0
	invite := func(ctx context.Context) error {
		invited := contract.InviteRequest{Name: r.Name, Role: role}
		invitation, err := request(ctx, s.Node, contract.InviteWorker(), invited)
		if err != nil {
			return err
		}
		change.Token = invitation.Token
		change.Command = shell.Command("smeshery", "run", role+"-worker", invitation.Address, "--token", change.Token)
		change.Effects = append(change.Effects, fmt.Sprintf("The token is single-use and valid until %s. "+
			"Run this command on the new machine.", invitation.Expires.UTC().Format(time.RFC3339)))
		return nil
	}
	return s.apply(ctx, r, change, plan{
		description: fmt.Sprintf("Invite %s worker %.80q", role, r.Name),
		terms:       []time.Time{earlier.InvitedUntil, earlier.Joined}, do: invite, keepsFarm: true,
	})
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
	return s.apply(ctx, r, change, plan{description: description, terms: change.Effects, do: revoke})
}

// AdmitWorker implements ActionService.
func (s *Server) AdmitWorker(ctx context.Context, r *pb.AdmitWorkerRequest) (*pb.Change, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	if snapshot.MachineState(r.Name) != pb.WorkerRevoked {
		return nothingToDo(fmt.Sprintf("The server %.80q is not revoked.", r.Name)), nil
	}
	change := &pb.Change{Effects: []string{
		`Its old keys stay invalid, so it needs a new invitation: run "smeshery worker invite ` + shell.Quote(r.Name) +
			`". The Kubernetes operator does that automatically.`,
	}}
	return s.apply(ctx, r, change, plan{
		description: fmt.Sprintf("Admit server %.80q", r.Name), page: pageOfMachine(r.Name),
		do: send(s, contract.AdmitWorker(), contract.WorkerName{Name: r.Name}),
	})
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
