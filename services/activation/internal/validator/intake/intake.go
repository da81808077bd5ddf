package intake

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

// Config of an Intake. Received and Stored may be nil.
type Config struct {
	Rules        *atx.Rules
	PostVerifier PostVerifier
	// SkipPosts accepts the PoST proofs of new ATXs unverified. VerifyChains still verifies them.
	SkipPosts bool
	// IsLocal reports whether this node has the identity's key.
	IsLocal func(wire.NodeID) bool
	// Validity is stored for ATXs whose proofs PostVerifier verified.
	Validity atx.Validity
	Metrics  *metrics.Metrics
	// Received, if set, returns when an ATX was received originally, for a replay.
	Received func(wire.ATXID) (time.Time, bool)
	// Stored is called after each commit, with the feeds that have new rows.
	Stored func(atxs, malicious bool)
	// OnAccusationFlood, if set, is called for each key without an ATX whose proof of malfeasance evicts another one.
	OnAccusationFlood func(wire.NodeID)
}

// Intake validates and stores ATXs, PoET proofs and malfeasance proofs. It is safe for concurrent
// use; batches of ATXs take turns where they need state.
type Intake struct {
	db           *store.DB
	rules        *atx.Rules
	verifier     PostVerifier
	skipPosts    bool
	isLocal      func(wire.NodeID) bool
	validity     atx.Validity
	metrics      *metrics.Metrics
	received     func(wire.ATXID) (time.Time, bool)
	notifyStored func(atxs, malicious bool)
	memo         memo
	// accusations has the newest proofs of malfeasance against keys without an ATX.
	accusations       cache.LRU[wire.NodeID, db.Malicious]
	onAccusationFlood func(wire.NodeID)

	mu sync.Mutex
}

const memoSize = 1 << 16

// New returns an Intake on a database with activation's schema.
func New(database *store.DB, cfg Config) *Intake {
	in := &Intake{
		db: database, rules: cfg.Rules, verifier: cfg.PostVerifier, skipPosts: cfg.SkipPosts,
		isLocal: cfg.IsLocal, validity: cfg.Validity,
		metrics: cfg.Metrics, received: cfg.Received, notifyStored: cfg.Stored,
		memo:        cache.New[key, checkResult](memoSize),
		accusations: cache.New[wire.NodeID, db.Malicious](MaxAccusations), onAccusationFlood: cfg.OnAccusationFlood,
	}
	if in.notifyStored == nil {
		in.notifyStored = func(bool, bool) {}
	}
	return in
}

// Item is an ATX as it was received.
type Item struct {
	Blob   []byte
	Source atx.Source
	// Received is when it arrived, before any processing.
	Received time.Time
}

// entry is an item during validation.
type entry struct {
	*Item
	msg         *atx.Message
	outcome     atx.Outcome
	signed      bool   // the signature is valid
	validated   bool   // msg was validated, which changes it
	duplicateOf *entry // an equal item that comes earlier, and whose outcome this one shares
}

// Handle validates ATXs, each after those that it depends on, and stores the valid ones. It returns
// an outcome for each item, in their order. After an error the outcomes are void, though part of
// the batch may be stored.
func (in *Intake) Handle(ctx context.Context, items []Item, current wire.EpochID) ([]atx.Outcome, error) {
	entries, err := in.decodeAndVerifySignatures(ctx, items)
	if err != nil {
		return nil, err
	}
	err = in.handle(ctx, nil, dependencyOrder(entries, in.rules.Params.Golden), current)
	if err != nil {
		return nil, err
	}
	return outcomesOf(entries), nil
}

// decodeAndVerifySignatures does the work that needs no state.
func (in *Intake) decodeAndVerifySignatures(ctx context.Context, items []Item) ([]entry, error) {
	entries := make([]entry, len(items))
	if err := in.decode(ctx, items, entries); err != nil {
		return nil, err
	}
	return entries, in.verifySignatures(ctx, entries)
}

func outcomesOf(entries []entry) []atx.Outcome {
	out := make([]atx.Outcome, len(entries))
	for i := range entries {
		e := &entries[i]
		for e.duplicateOf != nil {
			e = e.duplicateOf
		}
		out[i] = e.outcome
	}
	return out
}

// handle validates and stores entries, one segment at a time. preloaded is nil, or has their rows from an earlier time.
func (in *Intake) handle(ctx context.Context, preloaded *View, pending []*entry, current wire.EpochID) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	limit := len(pending)
	for len(pending) > 0 {
		handled, err := in.handleSegment(ctx, preloaded, pending[:min(limit, len(pending))], current)
		if err != nil {
			return err
		}
		pending = pending[handled:]
		preloaded = nil
		// A segment loads the rows for all entries that it is offered, but ends at a marriage. The limit keeps the
		// cost of many marriages from becoming quadratic.
		limit = 2 * handled
	}
	return nil
}

func (in *Intake) decode(ctx context.Context, items []Item, entries []entry) error {
	const pieceSize = 32
	return parallel.Spread(ctx, len(items), pieceSize, func(from, to int) {
		for i := from; i < to; i++ {
			e := &entries[i]
			e.Item = &items[i]
			var err error
			if e.msg, err = atx.Decode(items[i].Blob, in.rules.Params.Versions); err != nil {
				e.outcome = atx.DecodeFailed(err)
			}
		}
	})
}

// verifySignatures verifies signatures in batches.
func (in *Intake) verifySignatures(ctx context.Context, entries []entry) error {
	return parallel.Spread(ctx, len(entries), signatureBatch, func(from, to int) {
		start := time.Now()
		batch := in.rules.Verifier.NewBatch(to - from)
		decoded := make([]*entry, 0, to-from)
		for i := from; i < to; i++ {
			if e := &entries[i]; e.msg != nil {
				e.msg.AddTo(batch)
				decoded = append(decoded, e)
			}
		}
		valid := batch.Verify()
		for i, e := range decoded {
			e.signed = valid[i]
			e.msg.SetSignature(valid[i])
		}
		in.metrics.Verified(metrics.Ed25519, len(decoded), time.Since(start))
	})
}

// signatureBatch is how many signatures are verified in one equation.
const signatureBatch = 128

// resetMessage decodes the message again if a validation has changed it.
func (e *entry) resetMessage(versions atx.Versions) {
	if e.validated {
		e.msg, _ = atx.Decode(e.Blob, versions) // it could be decoded before
		e.msg.SetSignature(e.signed)
	}
	e.validated = true
}

// dependencyOrder lists the entries to validate, each after the entries that it depends on. It leaves out duplicates,
// and entries that could not be decoded.
func dependencyOrder(entries []entry, golden wire.ATXID) []*entry {
	byID := deduplicate(entries)
	order := make([]*entry, 0, len(entries))
	visited := make(map[*entry]bool, len(entries))
	var visit func(e *entry)
	visit = func(e *entry) {
		if visited[e] {
			return
		}
		visited[e] = true // before its dependencies, so that cycles end
		for _, id := range e.msg.Dependencies(golden).ATXs {
			for _, dependency := range slices.Backward(byID[id]) {
				visit(dependency)
			}
		}
		order = append(order, e)
	}
	for i := range entries {
		if e := &entries[i]; e.msg != nil && e.duplicateOf == nil {
			visit(e)
		}
	}
	return order
}

// deduplicate marks each entry that equals an earlier one, and returns the other decoded entries by their ID. An ID can
// have several entries, because it covers neither the signature nor the source.
func deduplicate(entries []entry) map[wire.ATXID][]*entry {
	byID := make(map[wire.ATXID][]*entry, len(entries))
	for i := range entries {
		e := &entries[i]
		if e.msg == nil {
			continue
		}
		sameID := byID[e.msg.ID]
		isEqual := func(other *entry) bool { return other.Source == e.Source && bytes.Equal(other.Blob, e.Blob) }
		if at := slices.IndexFunc(sameID, isEqual); at >= 0 {
			e.duplicateOf = sameID[at]
		} else {
			byID[e.msg.ID] = append(sameID, e)
		}
	}
	return byID
}
