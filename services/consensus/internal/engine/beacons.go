package engine

import (
	"context"
	"encoding/binary"
	"iter"
	"time"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/beacon/weakcoin"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

func (e *Engine) openBeacons(stored map[wire.EpochID]wire.Beacon) (err error) {
	verifier := beaconKeys{beacon.Keys{Signatures: e.deps.Verifier}, e.deps.Verifier}
	e.Beacons, err = beacons.New(beacon.ParamsOf(&e.params, e.genesis), verifier, stored, beacons.Deps{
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

// beaconSource reads the index for the beacon protocol (beacons.Source). The engine's lock is not held.
type beaconSource struct{ engine *Engine }

// ATXs implements beacons.Source.
func (s beaconSource) ATXs(ctx context.Context, target wire.EpochID) (iter.Seq[beacon.ATX], error) {
	if err := s.engine.index.load(ctx, target); err != nil {
		return nil, err
	}
	if err := s.engine.index.follow(ctx); err != nil {
		return nil, err
	}
	atxs, proofs := s.engine.Candidates(target)
	return func(yield func(beacon.ATX) bool) {
		for _, entry := range atxs.All {
			_, malicious := proofs[entry.NodeID]
			if !yield(beaconATX(entry, malicious)) {
				return
			}
		}
	}, nil
}

func beaconATX(a *atxcache.Entry, malicious bool) beacon.ATX {
	return beacon.ATX{
		ID: a.ID, Node: a.NodeID, Weight: a.Weight, Units: a.Units,
		Received: time.Unix(0, a.Received), Malicious: malicious,
	}
}

// FirstATX implements beacons.Source.
func (s beaconSource) FirstATX(id wire.NodeID, target wire.EpochID) (beacon.ATX, bool) {
	s.engine.mu.RLock()
	defer s.engine.mu.RUnlock()
	if entry := s.engine.index.Epoch(target).First(id); entry != nil {
		return beaconATX(entry, s.engine.index.Malicious(id)), true
	}
	return beacon.ATX{}, false
}

// maxOldNonces is above the number of tosses that wait for their round.
const maxOldNonces = 2 * weakcoin.DefaultBuffer

func nonceKey(id wire.NodeID, epoch wire.EpochID) wire.Hash32 {
	return wire.Sum(binary.LittleEndian.AppendUint32(id[:], uint32(epoch)))
}

// Nonce implements beacons.Source.
func (s beaconSource) Nonce(id wire.NodeID, epoch wire.EpochID) (uint64, bool) {
	s.engine.mu.RLock()
	defer s.engine.mu.RUnlock()
	if entry := s.engine.index.Epoch(epoch).First(id); entry != nil {
		return entry.Nonce, true
	}
	nonce, ok := s.engine.oldNonces.Peek(nonceKey(id, epoch))
	return nonce, ok
}

// LoadNonce implements beacons.Source. For an identity without an ATX for the epoch, it caches the nonce of the newest
// ATX that was published before the epoch.
func (s beaconSource) LoadNonce(ctx context.Context, id wire.NodeID, epoch wire.EpochID) error {
	if _, ok := s.Nonce(id, epoch); ok {
		return nil
	}
	const sinceFirstEpoch = 0
	ids, err := s.engine.deps.DB.RecentATXs(ctx, []wire.NodeID{id}, sinceFirstEpoch)
	if len(ids) == 0 {
		return err
	}
	atxs, err := s.engine.deps.DB.ATXsByID(ctx, ids)
	s.engine.mu.Lock()
	defer s.engine.mu.Unlock()
	var newest wire.EpochID
	for i := range atxs {
		if a := &atxs[i]; a.PublishEpoch < epoch && a.PublishEpoch >= newest {
			newest = a.PublishEpoch
			s.engine.oldNonces.Add(nonceKey(id, epoch), a.VRFNonce)
		}
	}
	return err
}

// BeaconOf returns an epoch's beacon, if it is known.
func (e *Engine) BeaconOf(epoch wire.EpochID) (wire.Beacon, bool) {
	return e.Beacons.Beacon(epoch)
}
