package witness

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Deps are the dependencies of a Witness; all are required.
type Deps struct {
	DB  db.Tables
	Bus *bus.Conn
	Log *slog.Logger
	Now func() time.Time
}

// Witness is safe for concurrent use.
type Witness struct {
	params   network.Params
	deps     Deps
	verifier signing.Verifier
	wake     actor.Signal

	mu      sync.Mutex
	local   map[wire.NodeID]bool
	highest map[source]sighting
	waiting map[source][]contract.SignedMessage // of the highest slot
}

type source struct {
	id     wire.NodeID
	domain signing.Domain
}

// sighting has the signatures that were seen in a slot. Of two different ones, at least one is another node's.
type sighting struct {
	slot       uint64 // signing.Slot.Number
	signatures []wire.EdSignature
}

// covers reports whether a signature adds nothing to what was seen.
func (s sighting) covers(slot uint64, signature wire.EdSignature) bool {
	if slot != s.slot {
		return slot < s.slot
	}
	return len(s.signatures) > 1 || slices.Contains(s.signatures, signature)
}

// New returns a Witness that knows no identity until it runs.
func New(params network.Params, deps Deps) *Witness {
	genesis := params.Genesis.ID()
	return &Witness{
		params: params, deps: deps, verifier: signing.NewVerifier(genesis[:]),
		highest: make(map[source]sighting), waiting: make(map[source][]contract.SignedMessage),
	}
}

// Hare looks at a gossiped hare message. It does not block.
func (w *Witness) Hare(raw []byte, hare4 bool) {
	if m, err := wire.DecodeHare(raw, hare4); err == nil && w.isLocal(m.Sender) {
		meta := m.Body.Metadata()
		w.add(source{m.Sender, signing.Hare}, signing.SignHare{Meta: meta}.Slot(), m.SignedBytes(), m.Signature)
	}
}

// Proposal looks at the ballot of a gossiped proposal. It does not block.
func (w *Witness) Proposal(raw []byte) {
	var b wire.Ballot // a proposal begins with it
	if _, err := codec.DecodePrefix(raw, &b); err == nil && w.isLocal(b.SmesherID) {
		w.addBallot(b.SmesherID, wire.BallotMetadata{Layer: b.Layer, MsgHash: b.Hash()}, b.Signature)
	}
}

func (w *Witness) addBallot(id wire.NodeID, meta wire.BallotMetadata, signature wire.EdSignature) {
	w.add(source{id, signing.Ballot}, signing.SignBallot{Meta: meta}.Slot(), codec.MustEncode(&meta), signature)
}

func (w *Witness) isLocal(id wire.NodeID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.local[id]
}

// add queues a message for the guard, if its signature is valid and shows something new. A higher slot replaces the
// messages that wait.
func (w *Witness) add(from source, slot signing.Slot, body []byte, signature wire.EdSignature) {
	w.mu.Lock()
	known := w.highest[from].covers(slot.Number(), signature)
	w.mu.Unlock()
	// Verify without the lock, because every hare message needs it. So the sighting is checked again afterwards.
	if known || !w.verifier.Verify(from.domain, from.id, body, signature) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	seen := w.highest[from]
	if seen.covers(slot.Number(), signature) {
		return
	}
	if seen.slot != slot.Number() {
		seen = sighting{slot: slot.Number()}
		w.waiting[from] = nil
	}
	seen.signatures = append(seen.signatures, signature)
	w.highest[from] = seen
	w.waiting[from] = append(w.waiting[from], contract.SignedMessage{
		NodeID: from.id, Domain: uint8(from.domain), Body: body, Signature: signature,
	})
	w.wake.Notify()
}

// Run shows the guard what was found, until ctx ends.
func (w *Witness) Run(ctx context.Context) {
	// Twice in a layer, so that an identity that listens for two layers is looked at several times.
	interval := min(max(w.params.LayerDuration/2, time.Second), time.Minute)
	for due := time.Now(); w.wake.Sleep(ctx, time.Until(due)) == nil; {
		if !time.Now().Before(due) {
			due = time.Now().Add(interval)
			health.Report(ctx, w.deps.Log, "looking for other signers", w.scan(ctx))
		}
		health.Report(ctx, w.deps.Log, "reporting other signers", w.show(ctx))
	}
}

// timeout bounds a scan and a request, so that a statement that hangs does not hold back what gossip has brought.
const timeout = 30 * time.Second

// scan reads which identities are local, and their last ballots of this epoch and the one before.
func (w *Witness) scan(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	local, err := w.deps.DB.LocalIdentities(ctx)
	if err != nil || len(local) == 0 { // the last ones stay while activation is unavailable
		return err
	}
	w.mu.Lock()
	w.local = local
	w.mu.Unlock()
	epoch := w.params.Epoch(w.params.Clock().LayerAt(w.deps.Now()))
	// The ATXs for the previous epoch were published two epochs ago.
	atxs, err := w.deps.DB.RecentATXs(ctx, slices.Collect(maps.Keys(local)), max(epoch, 2)-2)
	if err != nil {
		return err
	}
	ballots, err := w.deps.DB.SignedBallots(ctx, atxs)
	for _, b := range ballots {
		w.addBallot(b.SmesherID, wire.BallotMetadata{Layer: b.Layer, MsgHash: b.Hash()}, b.Signature)
	}
	return err
}

// batch is the limit of a contract.WitnessRequest.
const batch = 4096

// show sends the waiting messages to the guard. After an error, the rest goes on waiting.
func (w *Witness) show(ctx context.Context) error {
	w.mu.Lock()
	all := slices.Concat(slices.Collect(maps.Values(w.waiting))...)
	w.mu.Unlock()
	for messages := range slices.Chunk(all, batch) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		_, err := bus.Request(ctx, w.deps.Bus, contract.Witness(), contract.WitnessRequest{Messages: messages})
		cancel()
		if err != nil {
			return err
		}
		w.forget(messages)
	}
	return nil
}

// forget removes the shown messages from the queue. Messages that have replaced them meanwhile stay.
func (w *Witness) forget(shown []contract.SignedMessage) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range shown {
		from := source{shown[i].NodeID, signing.Domain(shown[i].Domain)}
		w.waiting[from] = slices.DeleteFunc(w.waiting[from], func(m contract.SignedMessage) bool {
			return m.Signature == shown[i].Signature
		})
	}
}
