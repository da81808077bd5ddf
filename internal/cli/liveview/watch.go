package liveview

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/store/read/state"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Config configures a Watcher.
type Config struct {
	DB      *store.DB
	Bus     *bus.Conn
	Network *network.Params
	// Coinbase is the account whose balance is shown, CoinbaseText its address as text.
	Coinbase     wire.Address
	CoinbaseText string
	Now          func() time.Time
	// Stalled returns the reason why the network makes no blocks; may be nil.
	Stalled func() error
}

// Watcher reads the state of a network. Its methods may be called concurrently.
type Watcher struct {
	cfg   Config
	clock layerclock.Clock

	mu   sync.Mutex
	init map[wire.NodeID]progress
	// changed has capacity 1: there was an event since it was received from.
	changed chan struct{}
}

// progress of an initialization since its first event.
type progress struct {
	labels, total, first uint64
	began, at            time.Time
}

// NewWatcher returns a Watcher. Follow must run for Changed to report events.
func NewWatcher(cfg Config) *Watcher {
	return &Watcher{
		cfg:   cfg,
		clock: cfg.Network.Clock(),
		init:  make(map[wire.NodeID]progress), changed: make(chan struct{}, 1),
	}
}

// Changed receives a value after new events.
func (w *Watcher) Changed() <-chan struct{} { return w.changed }

// Follow reads new events until ctx ends.
func (w *Watcher) Follow(ctx context.Context) error {
	span, err := bus.SpanOf(ctx, w.cfg.Bus, contract.AllEvents())
	if err != nil {
		return err
	}
	return bus.Follow(ctx, w.cfg.Bus, contract.AllEvents(), span.Last+1, func(_ context.Context, d bus.Delivery[contract.Event]) error {
		w.handle(d.Message)
		return nil
	})
}

func (w *Watcher) handle(e contract.Event) {
	// Events that cannot be decoded are of another release. They still report a change.
	if body, err := events.Decode(e); err == nil {
		switch b := body.(type) {
		case *events.InitProgress:
			w.progress(b.Node, b.Labels, b.Total, e.At)
		case *events.InitComplete:
			w.mu.Lock()
			delete(w.init, b.Node)
			w.mu.Unlock()
		}
	}
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

func (w *Watcher) progress(node wire.NodeID, labels, total uint64, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	p, ok := w.init[node]
	if !ok || labels < p.labels {
		p = progress{first: labels, began: at}
	}
	p.labels, p.total, p.at = labels, total, at
	w.init[node] = p
}

func (p progress) rate() float64 {
	if took := p.at.Sub(p.began); took > 0 {
		return float64(p.labels-p.first) / took.Seconds()
	}
	return 0
}

// recentLayers is how many layers before the current one are read.
const recentLayers = 8

// Read reads the current state. If the database is unavailable, it sets the state's Problem.
func (w *Watcher) Read(ctx context.Context) *State {
	s := &State{
		Now: w.cfg.Now(), Clock: w.clock, LayersPerEpoch: w.cfg.Network.LayersPerEpoch, Coinbase: w.cfg.CoinbaseText,
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if w.cfg.Stalled != nil {
		if err := w.cfg.Stalled(); err != nil {
			s.Stalled = err.Error()
		}
	}
	if err := w.read(ctx, s); err != nil {
		s.Problem = fmt.Sprintf("database unavailable: %v", err)
	}
	return s
}

func (w *Watcher) read(ctx context.Context, s *State) error {
	steps, err := activation.Steps(ctx, w.cfg.DB)
	if err != nil {
		return err
	}
	w.mu.Lock()
	init := maps.Clone(w.init)
	w.mu.Unlock()
	for _, step := range steps {
		p := init[step.Node]
		s.Identities = append(s.Identities, Identity{IdentityStep: step, Labels: p.labels, Total: p.total, Rate: p.rate()})
	}
	if err := w.readLayers(ctx, s); err != nil {
		return err
	}
	accounts, err := state.AccountsAt(ctx, w.cfg.DB, []wire.Address{w.cfg.Coinbase}, state.Latest)
	if err == nil && len(accounts) == 1 {
		s.Balance = accounts[0].Balance
	}
	return err
}

func (w *Watcher) readLayers(ctx context.Context, s *State) error {
	now, started := s.layer()
	if !started {
		return nil
	}
	from := now - min(now, recentLayers)
	summaries, err := consensus.Summaries(ctx, w.cfg.DB, from, now)
	if err != nil {
		return err
	}
	applied, err := state.AppliedBetween(ctx, w.cfg.DB, from, now)
	if err != nil {
		return err
	}
	byLayer := make(map[wire.LayerID]state.Applied)
	for _, a := range applied {
		byLayer[a.Layer] = a
	}
	for _, l := range summaries {
		a, ok := byLayer[l.Layer]
		if l.Decided || ok {
			s.Layers = append(s.Layers, Layer{
				ID: l.Layer, Ballots: l.Ballots, Decided: l.Decided, Output: l.Output, Certified: l.Certified,
				Applied: ok, Block: a.Block, StateRoot: a.Root,
			})
		}
	}
	return nil
}
