package intake

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

// ProofItem is a malfeasance proof as it was received: by gossip, or fetched as the proof against
// Expected.
type ProofItem struct {
	Body     []byte
	Sync     bool
	Expected wire.NodeID
	// Reported: this node's consensus made the proof.
	Reported bool
	// Publish: gossip the proof if it is the first against its identity.
	Publish  bool
	Received time.Time
}

// Malfeasance validates proofs and stores the first against each identity (spec 04 §15.3). After an
// error nothing is stored.
func (in *Intake) Malfeasance(
	ctx context.Context, posts malfeasance.Posts, items []ProofItem,
) ([]malfeasance.Outcome, error) {
	view := newView(ctx, in.db, in.isLocal, len(items))
	if err := view.fetch(proofQuery(items)); err != nil {
		return nil, err
	}
	reader := &proofReader{view: view}
	validator := malfeasance.Validator{
		Verifier: in.rules.Verifier, Reader: reader, Posts: timedPosts{posts, in.metrics},
	}
	outcomes := make([]malfeasance.Outcome, len(items))
	const pieceSize = 1
	err := parallel.Spread(ctx, len(items), pieceSize, func(i, _ int) {
		if item := &items[i]; item.Sync {
			outcomes[i] = validator.ValidateSync(item.Body, item.Expected)
		} else {
			const publishedByThisNode = false
			outcomes[i] = validator.ValidateGossip(item.Body, publishedByThisNode)
		}
	})
	if err == nil {
		err = view.failed
	}
	if err != nil {
		return nil, fmt.Errorf("validate malfeasance proofs: %w", err)
	}
	if err := in.withholdAccusations(reader, items, outcomes); err != nil {
		return nil, fmt.Errorf("validate malfeasance proofs: %w", err)
	}
	return outcomes, in.storeProofs(ctx, items, outcomes)
}

// MaxAccusations is the number of proofs against keys without an ATX that wait in memory, in at most 4 kB each.
const MaxAccusations = 1024

// withholdAccusations moves the new proofs against keys without an ATX from the outcomes into a cache, because anybody
// can make any number of them. They are still accepted. A cached proof is stored with its key's first ATX, and an
// evicted one comes again with the peers' lists of malicious identities.
func (in *Intake) withholdAccusations(reader *proofReader, items []ProofItem, outcomes []malfeasance.Outcome) error {
	for i := range outcomes {
		effects := outcomes[i].Effects
		if effects == nil || effects.Store == nil || in.isLocal(effects.NodeID) {
			continue
		}
		hasATX, err := reader.HasATX(effects.NodeID)
		if err != nil {
			return err
		}
		if hasATX {
			continue
		}
		outcomes[i].Effects = nil
		proof := db.Malicious{Node: effects.NodeID, Received: items[i].Received.UnixNano(), Proof: effects.Store}
		evicted := in.accusations.Add(proof.Node, proof)
		// The sync lists all proofs of a peer again and again, so only gossip shows a flood.
		if evicted && !items[i].Sync && in.onAccusationFlood != nil {
			in.onAccusationFlood(proof.Node)
		}
	}
	return nil
}

// proofQuery returns what validation reads about the identities in proofs.
func proofQuery(items []ProofItem) *query {
	keys := new(query)
	seen := make(map[wire.NodeID]struct{})
	for i := range items {
		var p wire.MalfeasanceGossip
		if _, err := codec.DecodePrefix(items[i].Body, &p.MalfeasanceProof); err != nil {
			continue
		}
		id := p.Data.MaliciousID()
		if _, twice := seen[id]; !twice {
			seen[id] = struct{}{}
			keys.hasATX = append(keys.hasATX, id)
			keys.commitments = append(keys.commitments, id)
			keys.malicious = append(keys.malicious, id)
		}
	}
	return keys
}

// storeProofs stores the accepted proofs that are new, and notifies followers if any proof was accepted.
func (in *Intake) storeProofs(ctx context.Context, items []ProofItem, outcomes []malfeasance.Outcome) error {
	changes := new(db.Changes)
	anyAccepted := false
	for i := range outcomes {
		effects := outcomes[i].Effects
		if effects == nil {
			continue
		}
		anyAccepted = true
		if effects.Store != nil {
			changes.Malicious = append(changes.Malicious, db.Malicious{
				Node: effects.NodeID, Received: items[i].Received.UnixNano(), Proof: effects.Store,
			})
		}
	}
	if !changes.Empty() {
		if err := in.commitProofs(ctx, changes, items, outcomes); err != nil {
			return fmt.Errorf("store malfeasance proofs: %w", err)
		}
	}
	if anyAccepted {
		const newATXs, newMalicious = false, true
		in.notifyStored(newATXs, newMalicious)
	}
	return nil
}

// commitProofs writes malfeasance proofs under the lock of the feeds, with their events and gossip messages.
func (in *Intake) commitProofs(
	ctx context.Context, changes *db.Changes, items []ProofItem, outcomes []malfeasance.Outcome,
) error {
	return store.InTx(ctx, in.db, func(tx pgx.Tx) error {
		if _, err := db.LockTx(ctx, tx); err != nil {
			return err
		}
		newlyMalicious, err := db.WriteTx(ctx, tx, changes)
		if err != nil {
			return err
		}
		gossip, err := proofsToGossip(items, outcomes, newlyMalicious)
		if err != nil {
			return err
		}
		const anyEpoch = 0 // the epoch only selects the events of ATXs, and there are none
		return in.recordTx(ctx, tx, changes, newlyMalicious, anyEpoch, gossip)
	})
}

// proofsToGossip returns the gossip messages of proofs that are the first against their identities.
func proofsToGossip(
	items []ProofItem, outcomes []malfeasance.Outcome, newlyMalicious []wire.NodeID,
) (messages []contract.Outgoing, err error) {
	for i := range items {
		effects := outcomes[i].Effects
		isFirst := effects != nil && slices.Contains(newlyMalicious, effects.NodeID)
		if !items[i].Publish || !isFirst {
			continue
		}
		m, err := contract.GossipOut(contract.TopicMalfeasance).Outgoing(items[i].Body)
		if err != nil {
			return nil, err
		}
		messages = append(messages, m)
	}
	return messages, nil
}

// proofReader makes a view safe for concurrent use.
type proofReader struct {
	mu   sync.Mutex
	view *View
}

// HasATX implements malfeasance.Reader.
func (r *proofReader) HasATX(id wire.NodeID) (bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return lookup(r.view, r.view.rows.hasATX, id, func(keys *query) { keys.hasATX = []wire.NodeID{id} })
}

// Commitment implements malfeasance.Reader.
func (r *proofReader) Commitment(id wire.NodeID) (wire.ATXID, bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.view.Commitment(id)
}

// Malicious implements malfeasance.Reader.
func (r *proofReader) Malicious(id wire.NodeID) (bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.view.Malicious(id)
}

type timedPosts struct {
	malfeasance.Posts
	metrics *metrics.Metrics
}

// IndexValid counts the time of the verification.
func (p timedPosts) IndexValid(s post.Statement, proof *wire.PostV1, index uint32) (bool, error) {
	start := time.Now()
	defer func() { p.metrics.Verified(metrics.Post, 1, time.Since(start)) }()
	return p.Posts.IndexValid(s, proof, index)
}
