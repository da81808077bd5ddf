package consensus

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/dialer"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	documents "github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/bootstrap"
)

// fetchTimeout is for a thousand ATXs, whose PoST proofs take most of the time.
const fetchTimeout = 2 * time.Minute

var errATXsNotSynced = errors.New("the node is still syncing ATXs")

func (t *leadership) newTrust() (*bootstrap.Trust, error) {
	servers, err := bootstrap.NewServers(t.cfg.Bootstrap.URL, t.cfg.BootstrapMirrors, cmp.Or(t.deps.HTTP, dialer.HTTP))
	if err != nil {
		return nil, err
	}
	configured, err := documents.ParseTrustedLayer(t.cfg.TrustedLayer)
	return &bootstrap.Trust{
		Servers: servers, Configured: configured, Network: &t.cfg.Network, Mesh: t.engine, Clock: t.clock,
		Log: t.deps.Log,
	}, err
}

func (t *leadership) updater() *bootstrap.Updater {
	return bootstrap.New(t.trust.Servers, t.cfg.Bootstrap.Version, t.cfg.Network, bootstrap.Deps{
		DB: t.term.Tables, Beacon: t.beacons.Beacon, SetBeacon: t.beacons.Fallback, Clock: t.clock, Log: t.deps.Log,
		Unknown: t.unknownATXs, Fetch: t.fetchATXs, Doubted: func() bool { return t.syncView.Status().ClockDoubted },
		FailedPolls: t.costs.FailedPolls,
		Received:    func(took time.Duration) { t.costs.Bootstrap.Observe(took.Seconds()) },
	})
}

// unknownATXs fails until the syncer has fetched the ATXs of past epochs, in their order (spec 08 §12.4).
func (t *leadership) unknownATXs(epoch wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error) {
	if status, _ := t.gossip.Latest(); !status.ATXSynced && !status.Synced {
		return nil, errATXsNotSynced
	}
	return t.engine.UnknownATXs(epoch, ids)
}

func (t *leadership) fetchATXs(ctx context.Context, ids []wire.ATXID) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	hashes := slicesx.Map(ids, func(id *wire.ATXID) wire.Hash32 { return wire.Hash32(*id) })
	reply, err := bus.Request(ctx, t.deps.Bus, contract.Fetch(wire.HintATX), contract.FetchRequest{Hashes: hashes})
	lacking := func(o contract.FetchOutcome) bool { return o != contract.FetchStored }
	return !slices.ContainsFunc(reply.Outcomes, lacking), err
}
