package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/webhook"
)

const (
	// actionTimeout bounds an action, requestTimeout each of its requests.
	actionTimeout  = 5 * time.Minute
	requestTimeout = 30 * time.Second
	// PageSize is the length of a page of the audit.
	PageSize = 50
)

// Server implements smeshery.v1.ActionService. All exported fields but Levels are required.
type Server struct {
	pb.UnimplementedActionServiceServer
	Node    *node.Node
	Monitor *monitor.Monitor
	Webhook *webhook.Sender
	Levels  *telemetry.Levels
	Log     *slog.Logger

	// actionsChanged is notified by each action that may have started or ended some work.
	actionsChanged actor.Signal
}

type actorKey struct{}

// WithActor names who requests the actions of a context. Without it, that is the client of gRPC.
func WithActor(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, actorKey{}, name)
}

// actorOf names the caller for the audit: the console's user, or else the gRPC client by its certificate and address.
func actorOf(ctx context.Context) string {
	if name, ok := ctx.Value(actorKey{}).(string); ok {
		return name
	}
	client, ok := peer.FromContext(ctx)
	if !ok {
		return "unknown"
	}
	if client.Addr.Network() == "unix" {
		if users := metadata.ValueFromIncomingContext(ctx, pb.KubectlUserKey); len(users) > 0 {
			return fmt.Sprintf("%.200s (kubectl)", strings.ToValidUTF8(users[0], "?"))
		}
		return "operator (API, socket)"
	}
	name := "operator"
	if info, ok := client.AuthInfo.(credentials.TLSInfo); ok && len(info.State.PeerCertificates) > 0 {
		name = info.State.PeerCertificates[0].Subject.String()
	}
	host, _, _ := net.SplitHostPort(client.Addr.String())
	return fmt.Sprintf("%s (API, %s)", name, host)
}

// runAndRefresh is runAudited, and then refreshes the snapshot, so that the next page shows the change. That reads all
// identities.
func (s *Server) runAndRefresh(
	ctx context.Context, description string, do func(context.Context) error,
) (*pb.Action, error) {
	action, err := s.runAudited(ctx, description, do)
	if action != nil {
		s.Monitor.Fresh(ctx)
	}
	return action, err
}

// runAudited does an action that has neither a dry run nor a goal.
func (s *Server) runAudited(
	ctx context.Context, description string, do func(context.Context) error,
) (*pb.Action, error) {
	return s.run(ctx, &plan{description: description, do: do})
}

// run does an action between its two entries in the audit.
func (s *Server) run(ctx context.Context, p *plan) (*pb.Action, error) {
	description := p.description
	budget.Commit(ctx)
	ctx = context.WithoutCancel(ctx)
	action := &pb.Action{
		Time: timestamppb.New(s.Node.Now()), Actor: fmt.Sprintf("%.500s", actorOf(ctx)), Description: description,
	}
	entry, err := request(ctx, s.Node, contract.Audit(), contract.AuditRequest{
		Actor: action.Actor, Description: description,
	})
	if err != nil {
		return nil, status.Errorf(codes.Unavailable, "nothing was done, because activation could not write the audit "+
			"log: %v",
			err)
	}
	acting, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	failure := statusOf(p.do(acting))
	result := contract.AuditRequest{ID: entry.ID, Error: fmt.Sprintf("%.1000s", failure.Message())}
	if failure == nil {
		result.Goal = p.goal
		result.Page = p.page
	}
	action.Id = entry.ID
	setResult(action, &result, result.Goal != nil)
	s.Log.Info("action ended", "actor", action.Actor, "action", description, "code", failure.Code().String())
	if _, err := request(ctx, s.Node, contract.Audit(), result); err != nil {
		s.Log.Error("result of action not stored in the audit log", "action", description, telemetry.KeyErr, err)
	}
	return action, failure.Err()
}

func setResult(action *pb.Action, result *contract.AuditRequest, isRunning bool) {
	action.Running = isRunning
	action.Ended = !isRunning
	action.Error = result.Error
	action.Cancelled = result.Cancelled
	action.Page = result.Page
}

// Audit does a change that was requested over another API as an action. The errors of do must have codes.
func (s *Server) Audit(ctx context.Context, description string, do func(context.Context) error) error {
	_, err := s.runAndRefresh(ctx, description, do)
	return err
}

func request[Req, Rep any](ctx context.Context, n *node.Node, e contract.Endpoint[Req, Rep], r Req) (Rep, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return bus.Request(ctx, n.Bus, e, r)
}

// statusOf returns a service's refusal without the subject of the request.
func statusOf(err error) *status.Status {
	refusals := []bus.Code{bus.BadRequest, bus.Conflict, bus.NotFound}
	if e, ok := errors.AsType[*bus.Error](err); ok && slices.Contains(refusals, e.Code) {
		return status.New(codes.FailedPrecondition, e.Text)
	}
	return status.Convert(node.Failed(err))
}

func invalid(format string, args ...any) error {
	return status.Errorf(codes.InvalidArgument, format, args...)
}

func refused(format string, args ...any) error {
	return status.Errorf(codes.FailedPrecondition, format, args...)
}

// ListActions implements ActionService.
func (s *Server) ListActions(ctx context.Context, r *pb.ListActionsRequest) (*pb.ListActionsResponse, error) {
	ctx, cancel := s.Node.Bound(ctx)
	defer cancel()
	rows, err := activation.Actions(ctx, s.Node.DB, cmp.Or(r.Before, math.MaxInt64), PageSize)
	return &pb.ListActionsResponse{Actions: slicesx.Map(rows, func(a *activation.Action) *pb.Action {
		out := &pb.Action{
			Id: a.ID, Time: timestamppb.New(a.At), Actor: a.Request.Actor, Description: a.Request.Description,
		}
		if a.Result != nil {
			setResult(out, a.Result, a.Running)
		}
		return out
	})}, node.Failed(err)
}
