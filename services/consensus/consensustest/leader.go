package consensustest

import (
	"cmp"
	"context"
	"math"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
)

// Engine is the state of a running leader.
type Engine = engine.Engine

// Leader is one term of consensus. All fields but Verifier are required.
type Leader struct {
	Config consensus.Config
	// Deps need no DB.
	Deps       consensus.Deps
	Tables     *Tables
	Activation db.Activation
	State      db.State
	Verifier   engine.Verifier
	// Fence is called before each transaction, which does not happen after an error.
	Fence func() error
	// Serving is called when the leader has recovered.
	Serving func(*Engine)
}

// Run recovers from the tables and does all duties, until ctx ends.
func (l *Leader) Run(ctx context.Context) error {
	return consensus.Lead(ctx, l.Config, l.Deps, consensus.Term{
		Tables: term{l.Tables, l.Activation, l.State, l}, Verifier: l.Verifier,
		Trusted: func() bool { return true }, Serving: l.Serving,
	})
}

// term implements db.Tables.
type term struct {
	*Tables
	db.Activation
	db.State
	leader *Leader
}

// Write implements db.Tables. There is no rollback: no statement fails in memory.
func (t term) Write(ctx context.Context, f func(db.Queries) error) error {
	if err := cmp.Or(ctx.Err(), t.leader.Fence()); err != nil {
		return err
	}
	return f(transaction{t.Tables})
}

type transaction struct{ *Tables }

// Emit implements db.Queries. It drops the events, which nothing reads without a gateway.
func (transaction) Emit(context.Context, ...contract.Outgoing) error { return nil }

// FeedEnds implements db.Tables. Reading a feed in memory costs nothing.
func (term) FeedEnds(context.Context) (db.FeedEnds, error) {
	return db.FeedEnds{ATXs: math.MaxInt64, Malicious: math.MaxInt64, Blocks: math.MaxInt64}, nil
}

// AppliedEnds implements db.Tables. It reads the mark first, or a layer that is applied between the two reads would
// look lost.
func (t term) AppliedEnds(ctx context.Context) (ends db.AppliedEnds, err error) {
	if ends.Marked, err = t.LastFollowed(ctx); err != nil {
		return ends, err
	}
	last, isStarted, err := t.LastApplied(ctx)
	if isStarted {
		ends.InState = &last
	}
	return ends, err
}
