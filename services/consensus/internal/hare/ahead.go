package hare

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/eligibility"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/wire"
)

// preparation prepares a layer's proofs and counts their seats before their rounds: both depend
// only on beacon, layer and round. It starts when the session of the layer before has
// ended, and stays one iteration ahead of its own session.
type preparation struct {
	version    *version
	layer      wire.LayerID
	beacon     wire.Beacon
	identities []wire.NodeID
	stop       context.CancelFunc

	// lastIteration is the last iteration to prepare; extended notifies that it grew.
	lastIteration atomic.Uint32
	extended      actor.Signal
	// nextSendRound is the absolute number of the next round in which the session sends.
	nextSendRound atomic.Uint32

	// What follows belongs to the driver's goroutine.
	decided   bool // the session ends with its iteration
	ready     map[wire.IterRound]*prepared
	requested map[wire.IterRound]bool
}

// prepared has the seats of a round.
type prepared struct {
	seats []protocol.Seated
	// uncounted are proofs whose seats are not known yet, missing the identities without
	// a proof. Both are retried when the session needs the seats.
	uncounted []protocol.Proof
	missing   []wire.NodeID
}

// complete reports whether nothing has to be retried.
func (p *prepared) complete() bool { return len(p.uncounted) == 0 && len(p.missing) == 0 }

const (
	// proveChunk is how many proofs one request has: enough for all cores, and few
	// enough that activation serves other requests in between.
	proveChunk = 128
	// proofChunks limits the requests whose proofs wait to be counted.
	proofChunks = 8
)

// prepare starts the preparation of a layer, and cancels an earlier one.
func (d *Driver) prepare(v *version, layer wire.LayerID, beacon wire.Beacon, identities []wire.NodeID) *preparation {
	v.cancelPreparation(layer)
	ctx, stop := context.WithCancel(d.ctx)
	prep := &preparation{
		version: v, layer: layer, beacon: beacon, identities: slices.Clone(identities), stop: stop,
		ready: make(map[wire.IterRound]*prepared), requested: make(map[wire.IterRound]bool),
	}
	prep.lastIteration.Store(1) // one ahead of the session, which begins with iteration 0
	v.preparations[layer] = prep
	chunks := make(chan chunk, proofChunks)
	d.tasks.Spawn(func() {
		defer close(chunks)
		d.proveAhead(ctx, prep, chunks)
	})
	d.tasks.Spawn(func() { d.countAhead(ctx, prep, chunks) })
	return prep
}

// cancelPreparation ends the preparation of a layer.
func (v *version) cancelPreparation(layer wire.LayerID) {
	if a := v.preparations[layer]; a != nil {
		a.stop()
		delete(v.preparations, layer)
	}
}

// prepareNext starts the preparation of the layer after one that is over, unless it has
// started. A layer with a new active set waits for its session: without that set no draw is known to lose.
func (d *Driver) prepareNext(over wire.LayerID) {
	layer := over + 1
	hasStarted := !d.deps.Now().Before(d.layers.Start(layer))
	if hasStarted || !d.sameActiveSet(over, layer) {
		return
	}
	beacon, ok := d.deps.Node.BeaconOf(d.epoch(layer))
	identities := d.deps.Keys.Identities()
	hasBeacon := ok && !wire.IsZero(beacon)
	if !hasBeacon || len(identities) == 0 {
		return
	}
	for _, v := range d.versions {
		if v.core.Params().Runs(layer) && v.preparations[layer] == nil {
			d.prepare(v, layer, beacon, identities)
		}
	}
}

// sameActiveSet reports whether one active set elects the committees of both layers. The set of the later layer may not
// be complete before its layer starts.
func (d *Driver) sameActiveSet(a, b wire.LayerID) bool {
	one, err := d.seats.TargetEpoch(a)
	other, e := d.seats.TargetEpoch(b)
	return err == nil && e == nil && one == other
}

// extend continues the preparation up to an iteration.
func (a *preparation) extend(iteration uint32) {
	if iteration > a.lastIteration.Load() {
		a.lastIteration.Store(iteration)
		a.extended.Notify()
	}
}

// provideSeats provides the seats of a session's next round: at once if they are prepared, and otherwise when they have
// been counted.
func (d *Driver) provideSeats(v *version, request protocol.Prove) {
	prep := v.preparations[request.Layer]
	usable := prep != nil && prep.beacon == request.Beacon && slices.Equal(prep.identities, request.Identities)
	if !usable {
		prep = d.prepare(v, request.Layer, request.Beacon, request.Identities)
	}
	prep.nextSendRound.Store(request.At.Absolute())
	if !prep.decided {
		prep.extend(uint32(request.At.Iter) + 1)
	}
	if round := prep.ready[request.At]; round != nil {
		delete(prep.ready, request.At)
		d.deliverSeats(prep, request.At, round)
	} else {
		prep.requested[request.At] = true
	}
}

// onRoundCounted receives a prepared round.
func (d *Driver) onRoundCounted(a *preparation, at wire.IterRound, p *prepared) {
	switch {
	case a.version.preparations[a.layer] != a: // the preparation was cancelled meanwhile
	case a.requested[at]:
		delete(a.requested, at)
		d.deliverSeats(a, at, p)
	default:
		a.ready[at] = p
	}
}

// deliverSeats gives the seats of a round to the session, after a retry of those that are
// incomplete.
func (d *Driver) deliverSeats(prep *preparation, at wire.IterRound, round *prepared) {
	if round.complete() {
		d.applyEffects(prep.version, prep.version.core.Seats(prep.layer, at, round.seats))
		return
	}
	d.spawn(func(ctx context.Context) {
		proofs, _ := d.requestProofs(ctx, prep, at, round.missing)
		proofs = append(round.uncounted, proofs...)
		isPreround := at == wire.IterRound{}
		if isPreround && len(proofs) > 0 {
			d.awaitActiveSet(ctx, prep, proofs[0])
		}
		won, _ := d.countAll(prep, at, proofs)
		seats := slices.Concat(round.seats, won)
		_ = d.runInDriver(ctx, func() { d.applyEffects(prep.version, prep.version.core.Seats(prep.layer, at, seats)) })
	})
}

// chunk is a part of a round's proofs.
type chunk struct {
	at      wire.IterRound
	proofs  []protocol.Proof
	missing []wire.NodeID
	last    bool
}

// proveAhead requests proofs in the order of the rounds.
func (d *Driver) proveAhead(ctx context.Context, prep *preparation, out chan<- chunk) {
	limit := prep.version.core.Params().IterationsLimit
	for at := (wire.IterRound{}); at.Iter < limit && prep.awaitIter(ctx, at.Iter); at = protocol.NextSendRound(at) {
		committee := prep.version.core.Params().Seat(prep.layer, at, wire.NodeID{}, wire.VrfSignature{})
		left := len(prep.identities)
		for ids := range slices.Chunk(prep.identities, proveChunk) {
			if prep.isObsolete(at) {
				break
			}
			left -= len(ids)
			c := chunk{at: at, last: left == 0}
			candidates := Candidates(ctx, d.deps.Keys, d.deps.Oracle, prep.beacon, committee, ids)
			c.proofs, c.missing = d.requestProofs(ctx, prep, at, candidates)
			select {
			case out <- c:
			case <-ctx.Done():
				return
			}
		}
	}
}

// awaitIter waits until an iteration is to be prepared. It returns false once ctx has ended.
func (a *preparation) awaitIter(ctx context.Context, iteration uint8) bool {
	for range a.extended.Every(ctx, actor.Never) {
		if uint32(iteration) <= a.lastIteration.Load() {
			return true
		}
	}
	return false
}

// isObsolete reports whether the session does not need the round any more: proofs may arrive
// one round late.
func (a *preparation) isObsolete(at wire.IterRound) bool {
	return protocol.NextSendRound(at).Absolute() < a.nextSendRound.Load()
}

// requestProofs requests the identities' proofs of a round.
func (d *Driver) requestProofs(
	ctx context.Context, prep *preparation, at wire.IterRound, ids []wire.NodeID,
) (proofs []protocol.Proof, missing []wire.NodeID) {
	if len(ids) == 0 {
		return nil, nil
	}
	items := make([]contract.VRFItem, len(ids))
	message := eligibility.Message(prep.beacon, at.Absolute(), prep.layer)
	for i, id := range ids {
		items[i] = contract.VRFItem{NodeID: id, Message: message}
	}
	for i, r := range d.deps.Keys.Prove(ctx, items) {
		if r.Outcome == contract.Signed {
			proofs = append(proofs, protocol.Proof{Node: ids[i], Proof: r.Proof})
		} else {
			missing = append(missing, ids[i])
		}
	}
	return proofs, missing
}

// countAhead counts seats, and gives complete rounds to the driver.
func (d *Driver) countAhead(ctx context.Context, prep *preparation, in <-chan chunk) {
	var round *prepared
	var roundAt wire.IterRound
	for c := range in {
		if ctx.Err() != nil {
			return
		}
		if round == nil || roundAt != c.at { // a round that the session has passed ends without its last chunk
			round = new(prepared)
			roundAt = c.at
		}
		d.countChunk(ctx, prep, c, round)
		if c.last {
			done := round
			_ = d.runInDriver(ctx, func() { d.onRoundCounted(prep, c.at, done) })
			round = nil
		}
	}
}

// countChunk adds the seats of a chunk's proofs to its round, and notes what has to be retried.
func (d *Driver) countChunk(ctx context.Context, prep *preparation, c chunk, round *prepared) {
	if len(c.proofs) > 0 {
		d.awaitActiveSet(ctx, prep, c.proofs[0])
	}
	won, uncounted := d.countAll(prep, c.at, c.proofs)
	round.seats = append(round.seats, won...)
	round.uncounted = append(round.uncounted, uncounted...)
	round.missing = append(round.missing, c.missing...)
}

// countAll returns the seats that some proofs win. Without an active set it leaves the rest uncounted, because each
// attempt to build that set costs queries.
func (d *Driver) countAll(
	prep *preparation, at wire.IterRound, proofs []protocol.Proof,
) (won []protocol.Seated, uncounted []protocol.Proof) {
	for i, proof := range proofs {
		seat, err := d.countSeats(prep, at, proof)
		if activeSetUnknown(err) {
			return won, proofs[i:]
		}
		if err == nil && seat.Eligibility.Count > 0 {
			won = append(won, seat)
		}
	}
	return won, nil
}

func (d *Driver) countSeats(a *preparation, at wire.IterRound, p protocol.Proof) (protocol.Seated, error) {
	count, err := d.deps.Oracle.Count(a.version.core.Params().Seat(a.layer, at, p.Node, p.Proof))
	return protocol.Seated{Node: p.Node, Eligibility: wire.HareEligibility{Proof: p.Proof, Count: count}}, err
}

// activeSetUnknown reports whether seats cannot be counted yet.
func activeSetUnknown(err error) bool {
	var missing *eligibility.MissingATXError
	return errors.Is(err, eligibility.ErrEmptyActiveSet) || errors.As(err, &missing)
}

// awaitActiveSet waits until the preround if seats cannot be counted yet: the first
// ballots of the network's first epoch, which name the active set, arrive during its
// first layer.
func (d *Driver) awaitActiveSet(ctx context.Context, a *preparation, p protocol.Proof) {
	due := d.layers.Start(a.layer).Add(a.version.core.Params().RoundStart(wire.IterRound{}))
	if !d.deps.Now().Before(due) {
		return
	}
	if _, err := d.countSeats(a, wire.IterRound{}, p); activeSetUnknown(err) {
		d.deps.Log.Debug("active set unknown at the start of the layer", telemetry.KeyLayer, a.layer,
			telemetry.KeyErr, err)
		_ = clock.Clock{Now: d.deps.Now, Timer: d.deps.Timer}.Until(ctx, due, nil)
	}
}
