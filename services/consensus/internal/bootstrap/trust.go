package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrRefuted means that the history of the servers does not lead to the trusted layer of the settings.
var ErrRefuted = errors.New("no server confirms the trusted-layer setting")

var (
	errOtherHistory = errors.New("its history does not lead to the trusted layer")
	errTooRecent    = errors.New("its trusted layer is within the tortoise's window")
)

// checksInEpoch is how often a running node compares its history with the servers.
const checksInEpoch = 24

// Mesh is the node's history. The engine implements it.
type Mesh interface {
	TortoiseStatus() tortoise.Status
	AggregatedHash(ctx context.Context, layer wire.LayerID) (wire.Hash32, error)
	Trusted() wire.LayerID
	Trust(ctx context.Context, h tortoise.History) error
}

// Trust follows the trusted layers of the settings and of the servers (docs/design/consensus.md). A node that has not
// reached such a layer adopts the history up to it. Any other node only compares. The zero value trusts no layer.
type Trust struct {
	Servers    Servers
	Configured bootstrap.TrustedLayer
	Network    *network.Params
	Mesh       Mesh
	Clock      clock.Clock
	Log        *slog.Logger

	// checked is the layer of the clock at the last check that has succeeded, and forked is its result.
	checked, forked atomic.Uint32
	// failure points to the error of the last check.
	failure atomic.Pointer[error]
}

// Forked returns a trusted layer that contradicts the node's verified history; 0 if there is none.
func (t *Trust) Forked() wire.LayerID { return wire.LayerID(t.forked.Load()) }

// IsAwaited reports whether the node must not count votes yet. If it is more than a window behind, it would make layers
// irreversible before it has seen the later votes on them.
func (t *Trust) IsAwaited() bool {
	if t.Servers.key == nil {
		return false
	}
	checked := wire.LayerID(t.checked.Load())
	reached := t.reached()
	lacksConfigured := t.Configured.Layer > reached && checked == 0
	return lacksConfigured || max(reached, checked) < t.beforeWindow()
}

// WhyAwaited returns why the last check has failed, if the node waits for a trusted layer. That may be ErrRefuted.
func (t *Trust) WhyAwaited() error {
	failure := t.failure.Load()
	if failure == nil || !t.IsAwaited() {
		return nil
	}
	return *failure
}

// reached returns the last layer that the node has counted or trusted.
func (t *Trust) reached() wire.LayerID {
	return max(t.Mesh.TortoiseStatus().Processed, t.Mesh.Trusted())
}

func (t *Trust) current() wire.LayerID { return t.Network.Clock().LayerAt(t.Clock.Now()) }

// beforeWindow returns the last layer that any node can have evicted.
func (t *Trust) beforeWindow() wire.LayerID {
	current := t.current()
	return current - min(current, wire.LayerID(t.Network.Tortoise.WindowSize))
}

// Run checks until ctx ends. Servers without a key have no trusted layers.
func (t *Trust) Run(ctx context.Context) {
	if t.Servers.key == nil {
		return
	}
	var due wire.LayerID
	for {
		if t.IsAwaited() || t.current() >= due {
			due = t.current() + wire.LayerID(max(t.Network.LayersPerEpoch/checksInEpoch, 1))
			t.checkAndReport(ctx)
		}
		if t.Clock.Sleep(ctx, t.Clock.Now().Add(t.Network.LayerDuration/pollsInLayer)) != nil {
			return
		}
	}
}

func (t *Trust) checkAndReport(ctx context.Context) {
	err := t.check(ctx)
	t.failure.Store(&err)
	if err != nil && t.IsAwaited() && ctx.Err() == nil {
		t.Log.Warn("trusted layer not available; the sync waits for it", telemetry.KeyErr, err)
	}
}

// check follows the configured layer, and then the layers of all servers that reply. One server is not enough for the
// sync to begin while another is being asked, because a new server has no history yet.
func (t *Trust) check(ctx context.Context) error {
	layers := []bootstrap.TrustedLayer{t.Configured}
	var failures []error
	for _, url := range t.Servers.urls {
		layer, err := t.ask(ctx, url)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		layers = append(layers, layer)
	}
	if len(failures) == len(t.Servers.urls) {
		return errors.Join(failures...)
	}
	var forked wire.LayerID
	for _, trusted := range layers {
		switch err := t.follow(ctx, trusted); {
		case errors.Is(err, tortoise.ErrContradiction):
			forked = trusted.Layer
		case errors.Is(err, errOtherHistory) && trusted == t.Configured:
			return fmt.Errorf("%w: %w", ErrRefuted, err)
		case err != nil:
			return fmt.Errorf("trusted layer %s: %w", trusted, err)
		}
	}
	t.forked.Store(uint32(forked))
	t.checked.Store(uint32(t.current()))
	return nil
}

// ask returns a server's trusted layer. It must be old, or the server's key could choose the blocks of running nodes.
func (t *Trust) ask(ctx context.Context, url string) (trusted bootstrap.TrustedLayer, _ error) {
	raw, err := t.Servers.readSmall(ctx, url+"/"+bootstrap.TrustedLayerName)
	if err != nil {
		return trusted, err
	}
	trusted, err = bootstrap.ReadTrustedLayer(raw, t.Servers.key, t.Network.Epoch(t.current()))
	if trusted.Layer > t.beforeWindow() {
		err = errTooRecent
	}
	if err != nil {
		return trusted, fmt.Errorf("%s: %w", url, err)
	}
	return trusted, nil
}

// follow adopts the history up to a layer, or compares with it. It may fail with tortoise.ErrContradiction.
func (t *Trust) follow(ctx context.Context, trusted bootstrap.TrustedLayer) error {
	if trusted.Layer <= t.reached() {
		return t.compare(ctx, trusted)
	}
	var failures []error
	for _, url := range t.Servers.urls {
		history, err := t.download(ctx, url, trusted)
		if err == nil {
			t.Log.Info("trusted history received", telemetry.KeyLayer, trusted.Layer, "blocks", len(history.Blocks))
			return t.Mesh.Trust(ctx, history)
		}
		failures = append(failures, fmt.Errorf("%s: %w", url, err))
	}
	return errors.Join(failures...)
}

// compare returns tortoise.ErrContradiction if the node has verified another history up to a layer. It waits until the
// stored hash of that layer is neither pending nor depends on hare.
func (t *Trust) compare(ctx context.Context, trusted bootstrap.TrustedLayer) error {
	status := t.Mesh.TortoiseStatus()
	isSettled := trusted.Layer+wire.LayerID(t.Network.Tortoise.Hdist) < min(status.Verified, status.Pending)
	if !isSettled || trusted.Layer <= t.Network.EffectiveGenesis() {
		return nil
	}
	own, err := t.Mesh.AggregatedHash(ctx, trusted.Layer)
	if err != nil || wire.IsZero(own) || own == trusted.Hash {
		return err
	}
	return tortoise.ErrContradiction
}

// download reads the history backwards, down to the layers that the node has evicted. So each page is proven by the
// page after it, and a false one costs one request.
func (t *Trust) download(ctx context.Context, url string, end bootstrap.TrustedLayer) (tortoise.History, error) {
	genesis := t.Network.EffectiveGenesis()
	settled := max(t.Mesh.TortoiseStatus().Evicted, genesis)
	history := tortoise.History{After: end.Layer, Last: end.Layer, Before: end.Hash}
	var pages [][]wire.Vote
	for history.After > settled {
		last := history.After
		raw, err := t.Servers.readSmall(ctx, url+"/"+bootstrap.HistoryName(last))
		if err != nil {
			return history, err
		}
		var page tortoise.History
		if err := codec.Decode(raw, &page); err != nil {
			return history, err
		}
		isRequested := page.Last == last && page.After == bootstrap.HistoryAfter(last, genesis)
		if !isRequested || !page.LeadsTo(history.Before) {
			return history, errOtherHistory
		}
		pages = append(pages, page.Blocks)
		history.After = page.After
		history.Before = page.Before
	}
	slices.Reverse(pages)
	history.Blocks = slices.Concat(pages...)
	return history, nil
}
