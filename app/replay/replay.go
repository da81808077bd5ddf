package replay

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Target is the node under test.
type Target interface {
	// Bus is a connection that may make the requests of gossip.
	Bus() *bus.Conn
	// DB is a read-only connection to the tables of all services.
	DB() *store.DB
	// Gather collects the services' metrics.
	Gather() (prometheus.Gatherers, error)
}

// Config configures a replay.
type Config struct {
	Source history.Source
	Target Target
	// Clock and Arrivals must be used by the target's services.
	Clock    *Clock
	Arrivals *Arrivals
	// FromLayer is the first layer to compare; 0 is the first one of the source.
	FromLayer wire.LayerID
	// StopAt is the last layer to process; 0 is all.
	StopAt wire.LayerID
	// Progress may be nil.
	Progress Progress
}

type run struct {
	src      history.Source
	target   Target
	clock    *Clock
	arrivals *Arrivals
	progress Progress
	params   network.Params
	times    layerclock.Clock
	feeds    feeds
	notices  rate.Sometimes // many requests may wait for the same service

	from, genesis wire.LayerID
	// last is the last layer to process, settled the last one with an aggregated hash in the
	// source.
	last, settled wire.LayerID
	// processed is the last layer that the target processed.
	processed wire.LayerID
	// voted is the last layer with ballots.
	voted wire.LayerID
	// verified is the last layer that the target's tortoise verified and its state applied.
	verified wire.LayerID
	// current is the network's real current layer, used to validate history.
	current wire.LayerID
	// supplied has the dependencies that were requested from the source, and whether it has
	// them; rejected the objects that their owner did not accept.
	supplied, rejected map[validation.Missing]bool
	// reachesEnd: the replay includes the end of the source.
	reachesEnd bool
	// compared is the last layer that the followers have compared.
	compared  wire.LayerID
	followers []follower
	// stops close the cursors.
	stops  []func()
	report Report
}

// Run replays the source. The caller ends ctx if the target fails. With an error it returns the report up to there.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	if cfg.Progress == nil {
		cfg.Progress = quiet{}
	}
	r := &run{
		src: cfg.Source, target: cfg.Target, clock: cfg.Clock, arrivals: cfg.Arrivals, progress: cfg.Progress,
		params: cfg.Source.Params(), from: cfg.FromLayer,
		supplied: make(map[validation.Missing]bool), rejected: make(map[validation.Missing]bool),
	}
	defer func() {
		for _, stop := range r.stops {
			stop()
		}
	}()
	r.report.ByField = make(map[string]int)
	r.notices.Interval = noticeAfter
	r.times = r.params.Clock()
	r.genesis = r.params.FirstEffectiveGenesis()
	r.report.Source = r.src.Name()
	r.report.Network = r.params.Name
	r.report.FirstLayer = r.genesis + 1
	began := time.Now()
	err := r.run(ctx, cfg.StopAt)
	r.report.Seconds = time.Since(began).Seconds()
	r.finishReport(ctx)
	return &r.report, err
}

// run submits and processes one layer after the other, and then compares what is left.
func (r *run) run(ctx context.Context, stopAt wire.LayerID) error {
	if err := r.bounds(ctx, stopAt); err != nil {
		return err
	}
	if err := r.readProgress(ctx); err != nil {
		return err
	}
	if err := r.openFeeds(ctx); err != nil {
		return err
	}
	r.openFollowers(ctx)
	r.clock.Set(r.times.Start(r.genesis))
	if err := r.feedPoets(ctx); err != nil {
		return err
	}
	if err := r.feeds.transactions.skip(pending); err != nil {
		return err
	}
	for layer := r.genesis + 1; layer <= r.last; layer++ {
		if err := r.layer(ctx, layer); err != nil {
			return err
		}
	}
	if !r.reachesEnd {
		// The target may not have verified its last layers yet.
		r.settled = min(r.settled, r.verified)
		return r.compareRest(ctx)
	}
	if err := r.remainder(ctx); err != nil {
		return err
	}
	if err := r.tallyNext(ctx); err != nil {
		return err
	}
	return r.compareRest(ctx)
}

// bounds sets the range of layers.
func (r *run) bounds(ctx context.Context, stopAt wire.LayerID) error {
	r.last = r.genesis
	r.settled = r.genesis
	for l, err := range r.src.Layers(ctx) {
		if err != nil {
			return err
		}
		if l.Processed && l.Layer > r.last {
			r.last = l.Layer
		}
		if l.Aggregated != nil && l.Layer > r.settled {
			r.settled = l.Layer
		}
	}
	r.current = max(r.last, r.times.LayerAt(time.Now()))
	r.reachesEnd = stopAt == 0 || stopAt >= r.last
	if stopAt > 0 {
		if stopAt <= r.genesis {
			return fmt.Errorf("last layer %d is before the first layer after genesis, %d", stopAt, r.genesis+1)
		}
		r.last = min(r.last, stopAt)
	}
	r.settled = min(r.settled, r.last)
	if r.from > r.last {
		return fmt.Errorf("first layer %d is after the last layer, %d", r.from, r.last)
	}
	r.report.LastLayer = r.last
	return nil
}

// readProgress reads the last layer that an earlier run processed.
func (r *run) readProgress(ctx context.Context) error {
	return r.retry(ctx, "read the status of consensus", func(ctx context.Context) error {
		s, err := bus.Request(ctx, r.target.Bus(), contract.ConsensusStatus(), contract.None{})
		r.processed = max(s.Processed, r.genesis)
		r.verified = s.Verified
		if r.processed > r.genesis {
			r.progress.Notice("resuming after layer %d, which an earlier run processed", r.processed)
		}
		r.report.ResumedAfter = r.processed
		return err
	})
}

// layer submits the objects of a layer and processes it.
func (r *run) layer(ctx context.Context, layer wire.LayerID) error {
	r.clock.Set(r.times.Start(layer).Add(r.params.LayerDuration / 2))
	epoch := r.params.Epoch(layer)
	for _, step := range []func() error{
		func() error { return r.feedATXs(ctx, epoch) },
		func() error { return r.feedMalfeasance(ctx, r.clock.Now()) },
		func() error { return r.feedActiveSets(ctx, epoch) },
		func() error { return r.feedTransactions(ctx, int64(layer)) },
		func() error { return r.feedBallots(ctx, layer) },
		func() error { return r.feedBlocks(ctx, layer) },
		func() error { return r.feedLayer(ctx, layer) },
		func() error { return r.process(ctx, layer) },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("layer %d: %w", layer, err)
		}
	}
	return nil
}

// remainder submits the objects of layers that the source had not processed.
func (r *run) remainder(ctx context.Context) error {
	epoch := wire.EpochID(math.MaxUint32)
	for _, step := range []func() error{
		func() error { return r.feedATXs(ctx, epoch) },
		func() error { return r.feedMalfeasance(ctx, time.Unix(1<<40, 0)) },
		func() error { return r.feedActiveSets(ctx, epoch) },
		func() error { return r.feedTransactions(ctx, math.MaxInt64) },
		func() error { return r.feedBallots(ctx, math.MaxUint32) },
		func() error { return r.feedBlocks(ctx, math.MaxUint32) },
		func() error { return r.feedPending(ctx) },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("after layer %d: %w", r.last, err)
		}
	}
	return nil
}
