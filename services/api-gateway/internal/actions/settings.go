package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// StartSmeshing implements ActionService.
func (s *Server) StartSmeshing(ctx context.Context, _ *pb.StartSmeshingRequest) (*pb.Action, error) {
	if _, err := s.parseCoinbase(s.Monitor.Fresh(ctx).Status.Coinbase); err != nil {
		return nil, status.Error(codes.FailedPrecondition,
			"the node has no coinbase, so rewards would be lost; set one first")
	}
	return s.setSmeshing(ctx, "Start smeshing", contract.SmeshingRequest{Smeshing: new(true)})
}

// StopSmeshing implements ActionService.
func (s *Server) StopSmeshing(ctx context.Context, _ *pb.StopSmeshingRequest) (*pb.Action, error) {
	return s.setSmeshing(ctx, "Stop smeshing", contract.SmeshingRequest{Smeshing: new(false)})
}

func (s *Server) setSmeshing(ctx context.Context, description string, r contract.SmeshingRequest) (*pb.Action, error) {
	return s.runAndRefresh(ctx, description, func(ctx context.Context) error {
		ctx, cancel := s.Node.Bound(ctx)
		defer cancel()
		return s.Node.Smeshing(ctx, r, func(contract.SmeshingReply) {})
	})
}

// SetCoinbase implements ActionService.
func (s *Server) SetCoinbase(ctx context.Context, r *pb.SetCoinbaseRequest) (*pb.Action, error) {
	coinbase, err := s.parseCoinbase(r.Coinbase)
	selectors := r.Selectors()
	switch {
	case err != nil:
		return nil, err
	case len(selectors) == 0 && coinbase == nil:
		return nil, invalid("coinbase is missing")
	case len(selectors) == 0:
		return s.setSmeshing(ctx, "Set the node's coinbase to "+r.Coinbase,
			contract.SmeshingRequest{Coinbase: coinbase})
	}
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	identities, err := snapshot.FindAll(selectors)
	if err != nil {
		return nil, err
	}
	if identities, err = withKeys(identities); err != nil {
		return nil, err
	}
	description := fmt.Sprintf("Set the coinbase of %s to %s", describeSelection(identities, selectors),
		cmp.Or(r.Coinbase, "the node's"))
	return s.runAndRefresh(ctx, description, func(ctx context.Context) error {
		return s.configureAll(ctx, identities, func(_ int, o *contract.IdentityOptions) { o.Coinbase = coinbase })
	})
}

// withKeys leaves the retired identities out of a selection of several, because they keep their names and tags. It
// refuses one whose key is missing, at which a change would stop halfway.
func withKeys(selected []*activation.IdentityStep) ([]*activation.IdentityStep, error) {
	if len(selected) == 1 {
		return selected, nil
	}
	var present []*activation.IdentityStep
	for _, identity := range selected {
		if identity.Step == activation.StepNoKey {
			return nil, refused("nothing was changed, because the node lacks the key of %s", identity.Name)
		}
		if identity.Step != activation.StepRetired {
			present = append(present, identity)
		}
	}
	if len(present) == 0 {
		return nil, refused("nothing was changed, because all these identities are retired")
	}
	return present, nil
}

// parseCoinbase returns nil for the empty text.
func (s *Server) parseCoinbase(text string) (*wire.Address, error) {
	if text == "" {
		return nil, nil
	}
	a, err := address.Parse(s.Node.Network.HRP, text)
	switch {
	case err != nil:
		return nil, invalid("coinbase is %.80q, expected an address that starts with %s1: %v",
			text, s.Node.Network.HRP, err)
	case address.IsEmpty(a):
		return nil, invalid("coinbase is the zero address, so rewards would be lost")
	}
	return &a, nil
}

// LogLevels returns the levels that SetLogLevel accepts.
func LogLevels() []string { return []string{"debug", "info", "warn", "error"} }

// SetLogLevel implements ActionService.
func (s *Server) SetLogLevel(ctx context.Context, r *pb.SetLogLevelRequest) (*pb.Action, error) {
	if modules := s.LogModules(); !slices.Contains(modules, r.Module) {
		return nil, invalid("module is %.40q, expected one of %s", r.Module, strings.Join(modules, ", "))
	}
	if !slices.Contains(LogLevels(), r.Level) {
		return nil, invalid("level is %.40q, expected one of %s", r.Level, strings.Join(LogLevels(), ", "))
	}
	description := fmt.Sprintf("Set the log level of %s to %s", r.Module, r.Level)
	return s.runAndRefresh(ctx, description, func(context.Context) error {
		return errors.Join(s.Levels.Set(r.Module, r.Level),
			bus.Notify(s.Node.Bus, contract.LogLevels(), contract.LogLevel{Module: r.Module, Level: r.Level}))
	})
}

// LogModules returns the modules that SetLogLevel accepts.
func (s *Server) LogModules() []string {
	return append([]string{"*"}, slices.Sorted(maps.Keys(s.Levels.All()))...)
}

// TestWebhook implements ActionService.
func (s *Server) TestWebhook(ctx context.Context, _ *pb.TestWebhookRequest) (*pb.Action, error) {
	return s.runAudited(ctx, "Send a test message to the webhook", func(ctx context.Context) error {
		if err := s.Webhook.Test(ctx, s.Monitor.Current(ctx)); err != nil {
			return status.Error(codes.FailedPrecondition, err.Error())
		}
		return nil
	})
}
