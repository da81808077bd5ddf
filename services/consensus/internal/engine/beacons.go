package engine

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Beacons is the node's beacon protocol.
func (e *Engine) Beacons() *beacons.Service { return e.beacons }

func (e *Engine) openBeacons(stored map[wire.EpochID]wire.Beacon) (err error) {
	verifier := beaconKeys{beacon.Keys{Signatures: e.deps.Verifier}, e.deps.Verifier}
	e.beacons, err = beacons.New(beacon.ParamsOf(&e.params, e.genesis), verifier, stored, beacons.Deps{
		Clock: clock.Clock{Now: e.deps.Now, Timer: e.deps.Timer}, Log: e.deps.Log,
		Source: beaconSource{e}, Adopt: e.adoptBeacons,
	})
	return err
}

// adoptBeacons stores beacons and then registers them with the tortoise. A stored beacon
// stays, unless the new one overwrites it.
func (e *Engine) adoptBeacons(ctx context.Context, records []beacon.Record) error {
	err := e.deps.DB.Write(ctx, func(tx db.Queries) error {
		var adopted []events.Body
		for _, r := range records {
			if err := tx.InsertBeacon(ctx, r.Epoch, r.Beacon, r.Overwrite); err != nil {
				return err
			}
			adopted = append(adopted, &events.Beacon{Epoch: r.Epoch, Beacon: r.Beacon})
		}
		return e.emitTx(ctx, tx, adopted...)
	})
	if err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, r := range records {
		e.tortoise.OnBeacon(r.Epoch, r.Beacon)
		e.deps.Log.Info("beacon adopted", telemetry.KeyEpoch, r.Epoch, "beacon", r.Beacon)
	}
	return nil
}

// beaconSource reads activation's rows and the index for the beacon protocol
// (beacons.Source). The engine's lock is not held.
type beaconSource struct{ engine *Engine }

// ATXs implements beacons.Source.
func (s beaconSource) ATXs(ctx context.Context, target wire.EpochID) ([]beacon.ATX, error) {
	if target == 0 {
		return nil, nil
	}
	rows, err := s.engine.deps.DB.EpochATXs(ctx, target-1)
	if err != nil {
		return nil, err
	}
	out := make([]beacon.ATX, len(rows))
	s.engine.mu.RLock()
	defer s.engine.mu.RUnlock()
	for i := range rows {
		out[i] = beaconATX(&rows[i])
		out[i].Malicious = out[i].Malicious || s.engine.index.Malicious(rows[i].Node)
	}
	return out, nil
}

func beaconATX(a *activation.EpochATX) beacon.ATX {
	return beacon.ATX{
		ID: a.ID, Node: a.Node, Weight: a.Weight, Units: a.Units,
		Received: time.Unix(0, a.Received), Malicious: a.Malicious,
	}
}

// Nonce implements beacons.Source. An identity whose messages the protocol accepts has an
// ATX of the epoch before, which is in the index with the valid nonce.
func (s beaconSource) Nonce(id wire.NodeID, epoch wire.EpochID) (uint64, bool) {
	s.engine.mu.RLock()
	defer s.engine.mu.RUnlock()
	for entry := range s.engine.index.Epoch(epoch).OfNode(id) {
		return entry.Nonce, true
	}
	return 0, false
}

// reportATXs adds ATXs that arrived late to the protocol, if they target the current
// epoch or the next: it has no state of others.
func (e *Engine) reportATXs(ctx context.Context, rows []activation.ATX) error {
	if e.beacons == nil {
		return nil
	}
	current := e.params.Epoch(e.current())
	late := make(map[wire.ATXID]wire.EpochID)
	for i := range rows {
		if t := rows[i].TargetEpoch(); t == current || t == current+1 {
			late[rows[i].ID] = t
		}
	}
	if len(late) == 0 {
		return nil
	}
	for _, target := range []wire.EpochID{current, current + 1} {
		if !e.beacons.Follows(target) {
			continue
		}
		all, err := e.deps.DB.EpochATXs(ctx, target-1)
		if err != nil {
			return err
		}
		for i := range all {
			if late[all[i].ID] == target {
				e.beacons.Stored(target, beaconATX(&all[i]))
			}
		}
	}
	return nil
}
