package engine

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Oracle is the process's eligibility oracle, for hare and for certificates. It is safe
// for concurrent use. Call it without the engine's lock, which it takes.
type Oracle struct {
	engine *Engine
	params eligibility.Params

	// building serialises the computing of active sets, which callers with a cached set do not wait
	// for, and guards failed. Lock it before mu.
	building sync.Mutex
	failed   failure

	mu     sync.Mutex
	oracle *eligibility.Oracle
}

// failure is why the active set of an epoch could not be computed.
type failure struct {
	epoch wire.EpochID
	err   error
	// until is when the next attempt may start.
	until time.Time
}

const (
	// Each message would repeat a failed attempt. In an epoch with costlyATXs that takes thousands of
	// queries, so the error is repeated for failurePause times as long as the attempt took.
	costlyATXs, failurePause = 1 << 16, 4
)

func (e *Engine) newOracle() *Oracle {
	params := eligibility.Params{
		LayersPerEpoch: e.params.LayersPerEpoch,
		Confidence:     e.params.EligibilityConfidence, EffectiveGenesis: e.genesis,
		Strict: e.strict, Clock: e.clock,
	}
	h := history{e, context.Background()}
	known := newProofCache(e.verifyVRF)
	return &Oracle{engine: e, params: params, oracle: eligibility.NewOracle(params, h, known.verify)}
}

// Count returns how many seats a proof wins (spec 05 §2.5).
func (o *Oracle) Count(s eligibility.Seat) (uint16, error) {
	if err := o.lockWithActiveSet(s.Layer); err != nil {
		return 0, err
	}
	defer o.mu.Unlock()
	return o.oracle.Count(s)
}

// Loses reports whether a draw is known to win no seat. It computes no active set: draws are made
// while the ballots that may decide the set are still arriving (spec 05 §2.2).
func (o *Oracle) Loses(s eligibility.Seat) bool {
	epoch, err := o.params.TargetEpoch(s.Layer)
	o.mu.Lock()
	defer o.mu.Unlock()
	return err == nil && o.oracle.Has(epoch) && o.oracle.Loses(s)
}

// Validate reports whether a proof wins the claimed number of seats.
func (o *Oracle) Validate(s eligibility.Seat, claimed uint16) (bool, error) {
	if err := o.lockWithActiveSet(s.Layer); err != nil {
		return false, err
	}
	defer o.mu.Unlock()
	return o.oracle.Validate(s, claimed)
}

// Known returns why the committees of a layer are not known; nil if they are.
func (o *Oracle) Known(layer wire.LayerID) error {
	if err := o.lockWithActiveSet(layer); err != nil {
		return err
	}
	defer o.mu.Unlock()
	_, err := o.oracle.IsActive(wire.NodeID{}, layer)
	return err
}

// SetSynced sets whether the node is synced (spec 05 §2.3).
func (o *Oracle) SetSynced(synced bool) {
	o.building.Lock()
	defer o.building.Unlock()
	o.failed = failure{}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.oracle.SetSynced(synced)
}

// lockWithActiveSet builds a layer's active set unless it is cached, and returns with mu locked. After an error mu is
// not locked.
func (o *Oracle) lockWithActiveSet(layer wire.LayerID) error {
	epoch, err := o.params.TargetEpoch(layer)
	if err != nil {
		return err
	}
	for {
		o.mu.Lock()
		if o.oracle.Has(epoch) {
			return nil
		}
		o.mu.Unlock()
		if err := o.build(epoch); err != nil {
			return err
		}
	}
}

func (o *Oracle) has(epoch wire.EpochID) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.oracle.Has(epoch)
}

// build computes and caches an epoch's active set, unless another caller did meanwhile. In a large epoch it also caches
// a failure for a while, so that not every message repeats the attempt.
func (o *Oracle) build(epoch wire.EpochID) error {
	o.building.Lock()
	defer o.building.Unlock()
	began := time.Now()
	h := history{o.engine, context.Background()}
	switch {
	case o.has(epoch):
		return nil
	case o.failed.epoch == epoch && began.Before(o.failed.until):
		return o.failed.err
	}
	if err := h.loadIfNear(epoch); err != nil {
		return err
	}
	done := o.engine.deps.Costs.startTimer(workBuildOracle)
	set, err := o.params.ActiveSet(h, epoch)
	if err != nil {
		err = fmt.Errorf("active set of epoch %d: %w", epoch, err)
		h.ReadATXs(epoch, func(atxs *atxcache.Epoch) {
			if atxs.View().Len() >= costlyATXs {
				o.failed = failure{epoch, err, time.Now().Add(failurePause * time.Since(began))}
			}
		})
		return err
	}
	done()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.oracle.Store(set)
	return nil
}

// anticipate reads the stored sets that a later layer's active set will probably be made of. The
// result is dropped: all nodes must choose by what they know in that layer.
func (o *Oracle) anticipate(ctx context.Context, layer wire.LayerID) {
	epoch, err := o.params.TargetEpoch(layer)
	if err != nil {
		return
	}
	loaded := epoch < o.engine.index.firstUnloaded()
	if loaded && !o.has(epoch) {
		_, _ = eligibility.SettledATXs(history{o.engine, ctx}, epoch) // the layer reports an error
	}
}

// proofCache has the proofs that were verified. Local ones are verified twice: when their
// seats are counted, and when the signed message is validated.
type proofCache struct {
	verifier eligibility.Prover
	valid    recent[struct{}]
}

// maxProofs limits the cached proofs.
const maxProofs = 1 << 14

func newProofCache(verifier eligibility.Prover) *proofCache {
	return &proofCache{verifier: verifier, valid: newRecent[struct{}](maxProofs)}
}

func (m *proofCache) verify(node wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	key := wire.Sum(node[:], proof[:], message)
	if !m.valid.Contains(key) && !m.verifier(node, message, proof) {
		return false
	}
	m.valid.Add(key, struct{}{})
	return true
}

// Anticipate does the slow work of later layers in advance: it loads the next epoch's ATXs shortly
// before they are needed, and reads the active sets of the committees up to the end of the epoch.
func (e *Engine) Anticipate(ctx context.Context) error {
	e.Oracle.anticipate(ctx, e.currentLayer()+1) // after a start, the next layer cannot wait for another epoch
	err := e.loadIfNear(ctx, upcomingAt(&e.params, e.deps.Now()))
	if err != nil && !errors.Is(err, errTooFarAhead) {
		return err
	}
	e.Oracle.anticipate(ctx, e.params.FirstLayer(e.params.Epoch(e.currentLayer())+1)-1)
	return nil
}
