package actions

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// plan is what an action is going to do.
type plan struct {
	// description is its entry in the audit.
	description string
	// terms are what an operator agrees to beside the description. They have no estimates, which change by themselves.
	terms any
	do    func(context.Context) error
	// goal is set if the work goes on after do, which may add to it.
	goal *contract.ActionGoal
	// page is where the console shows the progress, or the next step; may be empty.
	page string
	// keepsFarm is set if it changes no identity and no disk, so that these need not be read.
	keepsFarm bool
}

// previewable is a request that has a dry run.
type previewable interface {
	GetDryRun() bool
	GetConfirmation() string
}

// apply completes a change, and does its plan unless the request is a dry run, or has confirmed another plan.
func (s *Server) apply(ctx context.Context, r previewable, change *pb.Change, p plan) (*pb.Change, error) {
	encoded, err := json.Marshal([]any{p.description, p.terms, change.NeedsConfirmation})
	if err != nil {
		return nil, fmt.Errorf("encode plan: %w", err)
	}
	sum := sha256.Sum256(encoded)
	change.Confirmation = hex.EncodeToString(sum[:16])
	if r.GetDryRun() {
		return change, nil
	}
	if confirmed := r.GetConfirmation(); confirmed != "" && confirmed != change.Confirmation {
		return nil, status.Error(codes.Aborted, "nothing was done, because it would now differ from its preview")
	}
	if p.keepsFarm {
		change.Action, err = s.run(ctx, &p)
		return change, err
	}
	s.concludeActions(ctx) // this action may remove the evidence of an earlier one's failure
	change.Action, err = s.run(ctx, &p)
	if change.Action != nil {
		s.actionsChanged.Notify()
		s.Monitor.Fresh(ctx)
	}
	return change, err
}

// applyAsAction is apply for a method that returns an Action.
func (s *Server) applyAsAction(ctx context.Context, r previewable, change *pb.Change, p plan) (*pb.Action, error) {
	change, err := s.apply(ctx, r, change, p)
	if err == nil && r.GetDryRun() {
		return &pb.Action{Description: p.description, Preview: change}, nil
	}
	return change.GetAction(), err
}

// isUnconfirmed reports whether a request is to be done without the confirmation of a dry run. It must then state its
// own limits for deleting and computing labels.
func isUnconfirmed(r previewable) bool { return !r.GetDryRun() && r.GetConfirmation() == "" }

// nothingToDo is the reply to a request that would change nothing.
func nothingToDo(reasons ...string) *pb.Change {
	return &pb.Change{Effects: reasons, NothingToDo: true}
}

// send returns a function for a plan that sends one request.
func send[Req, Rep any](s *Server, e contract.Endpoint[Req, Rep], r Req) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := request(ctx, s.Node, e, r)
		return err
	}
}

// pageOfIdentities returns the console's page that shows the work for some identities.
func pageOfIdentities(identities ...*activation.IdentityStep) string {
	if len(identities) == 1 {
		return "/identities/" + identities[0].Node.String()
	}
	return "/work"
}

// pageOfDisk returns the console's page of a disk.
func pageOfDisk(snapshot *monitor.Snapshot, disk *farm.Disk) string {
	return farmPage("/disk?place=", snapshot.NameOf(disk))
}

func pageOfMachine(name string) string { return farmPage("/machine?name=", name) }

// farmPage falls back to the whole farm if the name is too long for the audit.
func farmPage(prefix, name string) string {
	const maxLength = 512
	if page := prefix + url.QueryEscape(name); len(page) <= maxLength {
		return page
	}
	return "/farm"
}
