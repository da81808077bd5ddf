package smeshing

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// Config of a Smesher.
type Config struct {
	Network network.Params
	// Schedules has the PoETs and their times.
	Schedules schedule.Set
	// Coinbase receives the rewards of identities without their own. An ATX has the one that was
	// set when its PoST proof was stored.
	Coinbase wire.Address
	// CheckCoinbase makes an identity without a coinbase wait for one before it proves.
	CheckCoinbase bool
	settings.Activation
	// Units is the size of the identities of InitKeys.
	Units uint32
	// RetryInterval is the pause after all PoETs failed.
	RetryInterval time.Duration
	// Reconcile is how often the clock and the changes of schedules are read, and how often workers are compared with
	// leases while those change.
	Reconcile time.Duration
	// Repair is how often they are compared otherwise, in case a Notify is missing; at least Reconcile.
	Repair time.Duration
	// Keys is the directory of the keys. The backups of the identities' progress are kept there.
	Keys string
}

// Intake validates and stores local ATXs like all others.
type Intake interface {
	Check(ctx context.Context, items []intake.Item, current wire.EpochID) ([]atx.Outcome, error)
	Handle(ctx context.Context, items []intake.Item, current wire.EpochID) ([]atx.Outcome, error)
	VerifyChains(ctx context.Context, ids []wire.ATXID, trust intake.Trust, stopAtValid bool) ([]bool, error)
}

// Deps are the dependencies of a Smesher. Registry, Name and the reports about the network are optional.
type Deps struct {
	DB           *store.DB
	PostProvider PostProvider
	PostVerifier intake.PostVerifier
	Intake       Intake
	PoETs        *poets.Servers
	// Sign is guard.Guard.Sign.
	Sign func(ctx context.Context, items []guard.Item) ([]guard.SignResult, error)
	// Held returns the identities to run workers for, with the terms of their leases.
	Held func() map[wire.NodeID]lease.Term
	// Name returns the name of an identity's key file.
	Name     func(wire.NodeID) string
	Clock    clock.Clock
	Log      *slog.Logger
	Registry prometheus.Registerer
	// NotifyOutbox wakes the outbox relay.
	NotifyOutbox func()
	// Synced reports whether the node is synced.
	Synced func() bool
	// HasCurrentATXs reports whether the node is synced, and has the ATXs of the current epoch.
	HasCurrentATXs func() bool
	// AwaitsEvidence reports whether none of the peers that have listed those ATXs is in the network, although one
	// could be.
	AwaitsEvidence func() bool
	// ClockDoubted reports whether the clock may be wrong.
	ClockDoubted func() bool
	// IsAlone reports whether the node has no peer, and nothing contradicts its clock.
	IsAlone func() bool
}

// check fails if a required dependency is missing.
func (d *Deps) check() error {
	missing := []bool{
		d.DB == nil, d.PostProvider == nil, d.PostVerifier == nil, d.Intake == nil, d.PoETs == nil,
		d.Sign == nil, d.Held == nil, d.Clock.Now == nil, d.Log == nil, d.NotifyOutbox == nil,
		d.Synced == nil, d.HasCurrentATXs == nil, d.AwaitsEvidence == nil, d.ClockDoubted == nil, d.IsAlone == nil,
	}
	if slices.Contains(missing, true) {
		return errors.New("smeshing: missing dependency")
	}
	return nil
}

// setDefaults fills in the optional dependencies.
func (d *Deps) setDefaults() {
	if d.Name == nil {
		d.Name = func(id wire.NodeID) string { return id.String() }
	}
}
