package signer

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Signer requests signatures from the holders of identities. It is safe for concurrent
// use.
type Signer struct {
	db  db.Activation
	bus *bus.Conn
	log *slog.Logger
	// trusted reports whether no other process can be the leader.
	trusted func() bool

	mu      sync.RWMutex
	holders map[wire.NodeID]string
}

// New returns a signer without identities; Refresh reads them.
func New(tables db.Activation, conn *bus.Conn, trusted func() bool, log *slog.Logger) *Signer {
	return &Signer{db: tables, bus: conn, log: log, trusted: trusted, holders: make(map[wire.NodeID]string)}
}

// Refresh reads the leases of the identities. Call it at the start of each layer.
func (s *Signer) Refresh(ctx context.Context) error {
	rows, err := s.db.HeldIdentities(ctx)
	if err != nil {
		return err
	}
	holders := make(map[wire.NodeID]string, len(rows))
	for _, r := range rows {
		holders[r.Node] = r.Replica
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holders = holders
	return nil
}

// Identities returns those with a holder, in ascending order.
func (s *Signer) Identities() []wire.NodeID {
	s.mu.RLock()
	defer s.mu.RUnlock()
	out := make([]wire.NodeID, 0, len(s.holders))
	for id := range s.holders {
		out = append(out, id)
	}
	slices.SortFunc(out, func(a, b wire.NodeID) int { return slices.Compare(a[:], b[:]) })
	return out
}

// Sign requests signatures. The result of an item has its index.
func (s *Signer) Sign(ctx context.Context, items []contract.SignItem) []contract.SignResult {
	results := make([]contract.SignResult, len(items))
	if !s.awaitTrust(ctx) {
		return results
	}
	send := func(ctx context.Context, holder string, indices []int) {
		reply, err := bus.Request(ctx, s.bus, contract.Sign(holder), contract.SignRequest{Items: pick(items, indices)})
		if err != nil && errors.Is(ctx.Err(), context.Canceled) {
			return // the caller stopped waiting
		}
		if err != nil || len(reply.Results) != len(indices) {
			s.log.Warn("signing failed", "holder", holder, "items", len(indices), telemetry.KeyErr, err)
			return
		}
		for i, index := range indices {
			results[index] = reply.Results[i]
		}
	}
	nodes := slicesx.Map(items, func(item *contract.SignItem) wire.NodeID { return item.NodeID })
	size := func(i int) int { return len(items[i].Body) }
	outcome := func(i int) *contract.SignOutcome { return &results[i].Outcome }
	s.askHolders(ctx, nodes, inParts(size, send), outcome)
	return results
}

// awaitTrust waits for a late renewal of the leader's lease. A leader that was frozen learns of its successor only
// then, and would meanwhile ask for other bytes in the slots that the successor uses.
func (s *Signer) awaitTrust(ctx context.Context) bool {
	const (
		patience = 5 * time.Second
		interval = 50 * time.Millisecond
	)
	for waited := time.Duration(0); !s.trusted(); waited += interval {
		if waited >= patience || actor.Sleep(ctx, interval) != nil {
			return false
		}
	}
	return true
}

// Prove requests VRF proofs. The result of an item has its index.
func (s *Signer) Prove(ctx context.Context, items []contract.VRFItem) []contract.VRFResult {
	results := make([]contract.VRFResult, len(items))
	send := func(ctx context.Context, holder string, indices []int) {
		reply, err := bus.Request(ctx, s.bus, contract.ProveVRF(holder),
			contract.VRFRequest{Items: pick(items, indices)})
		if err != nil && errors.Is(ctx.Err(), context.Canceled) {
			return // the caller stopped waiting
		}
		if err != nil || len(reply.Results) != len(indices) {
			s.log.Warn("VRF request failed", "holder", holder, "items", len(indices), telemetry.KeyErr, err)
			return
		}
		for i, index := range indices {
			results[index] = reply.Results[i]
		}
	}
	nodes := slicesx.Map(items, func(item *contract.VRFItem) wire.NodeID { return item.NodeID })
	size := func(i int) int { return len(items[i].Message) }
	outcome := func(i int) *contract.SignOutcome { return &results[i].Outcome }
	s.askHolders(ctx, nodes, inParts(size, send), outcome)
	return results
}

// refreshTimeout limits how long the results of other holders wait for the database.
const refreshTimeout = 250 * time.Millisecond

// askHolders calls request for the holders of the items' identities. If items fail because their
// identities have moved, it does so once more for their new holders.
func (s *Signer) askHolders(
	ctx context.Context, nodes []wire.NodeID, request request, outcome func(i int) *contract.SignOutcome,
) {
	before := s.snapshot()
	byHolder := make(map[string][]int)
	for i, id := range nodes {
		if holder, ok := before[id]; ok {
			byHolder[holder] = append(byHolder[holder], i)
		} else {
			*outcome(i) = contract.SignNotHeld
		}
	}
	s.forEachHolder(ctx, nodes, byHolder, request)
	var failed []int
	for i := range nodes {
		if o := *outcome(i); o == contract.SignNotHeld || o == contract.SignUnknown {
			failed = append(failed, i)
		}
	}
	refreshing, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	if len(failed) == 0 || s.Refresh(refreshing) != nil {
		return
	}
	clear(byHolder)
	after := s.snapshot()
	for _, i := range failed {
		if holder, ok := after[nodes[i]]; ok && holder != before[nodes[i]] {
			byHolder[holder] = append(byHolder[holder], i)
			*outcome(i) = contract.SignUnknown // until the new holder replies
		}
	}
	s.forEachHolder(ctx, nodes, byHolder, request)
}

// snapshot returns the holders. Refresh replaces the map, and never changes it.
func (s *Signer) snapshot() map[wire.NodeID]string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.holders
}

// forEachHolder calls request for all holders in parallel, with the indices of their items. It cancels a request once
// other replicas hold all its identities.
func (s *Signer) forEachHolder(ctx context.Context, nodes []wire.NodeID, by map[string][]int, request request) {
	var group actor.Group
	for holder, indices := range by {
		ctx, cancel := context.WithCancel(ctx)
		group.Spawn(func() {
			defer cancel()
			request(ctx, holder, indices)
		})
		group.Spawn(func() {
			defer cancel()
			s.awaitSuccessors(ctx, holder, pick(nodes, indices))
		})
	}
	group.Join()
}

// successorPoll is how often the leases are read while a holder does not reply.
const successorPoll = time.Second

// awaitSuccessors returns when other replicas hold all of some identities, or ctx ends. A holder that is only slow
// keeps them.
func (s *Signer) awaitSuccessors(ctx context.Context, holder string, nodes []wire.NodeID) {
	for actor.Sleep(ctx, successorPoll) == nil {
		rows, _ := s.db.HeldIdentities(ctx) // after an error none has moved
		moved := make(map[wire.NodeID]bool, len(rows))
		for _, r := range rows {
			moved[r.Node] = r.Replica != holder
		}
		if !slices.ContainsFunc(nodes, func(id wire.NodeID) bool { return !moved[id] }) {
			return
		}
	}
}

// Holder returns the replica that signs for an identity; empty if none does.
func (s *Signer) Holder(id wire.NodeID) string { return s.snapshot()[id] }

func pick[T any](items []T, indices []int) []T {
	if len(indices) == len(items) {
		return items
	}
	out := make([]T, len(indices))
	for i, index := range indices {
		out[i] = items[index]
	}
	return out
}
