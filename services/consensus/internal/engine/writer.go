package engine

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// writeBatch is the number of ballots from which on a transaction accepts no further callers.
const writeBatch = 512

// proposalPause is the least time between two transactions for ballots of proposals. They arrive
// one by one, and a transaction for each would cost as much as all their signatures and proofs.
// Gossip relays them that much later, so it is a small part of the time that they have: 50 ms on mainnet.
func (e *Engine) proposalPause() time.Duration {
	p := &e.params
	if p.Hare3.Enable {
		return p.Hare3.PreroundDelay / 500
	}
	return p.Hare4.PreroundDelay / 500
}

// errStopped is returned to callers that wait when the writer ends.
var errStopped = errors.New("consensus is stopping")

// pendingBallot is a ballot on its way into the database and the tortoise.
type pendingBallot struct {
	row   db.Ballot
	valid *proposal.Valid
	// votes is nil if the ballot builds on others of its batch.
	votes *tortoise.Decoded
	// setWeight is the weight of the ballot's active set, if the ballot requires that set to be stored. The set may
	// have been evicted since it was weighed.
	setWeight *uint64
	// setAbsent is set when storing the ballot showed that its set is not stored.
	setAbsent bool
	// proof is set when storing the ballot showed an equivocation.
	proof *wire.MalfeasanceProof
	// known is set when the ballot was stored before.
	known bool
	// inProposal: the ballot is part of a proposal.
	inProposal bool
	// err is set if the ballot is stored and could not be counted.
	err error
}

// submission has ballots that are stored together or not at all.
type submission struct {
	ballots []*pendingBallot
	done    chan error
}

// writer is the queue of ballots to store. The ballots that arrive during a transaction share the next one.
type writer struct {
	// write stores a batch in one transaction.
	write func(context.Context, []*pendingBallot) error
	// proposalPause is the least time between two batches for ballots of proposals.
	proposalPause time.Duration

	queue chan submission
	ended chan struct{}
}

func newWriter(write func(context.Context, []*pendingBallot) error, proposalPause time.Duration) *writer {
	return &writer{
		write:         write,
		proposalPause: proposalPause,
		queue:         make(chan submission, writeBatch),
		ended:         make(chan struct{}),
	}
}

// put returns when ballots are stored and counted, in their order. After an error the ballots may
// still be in use.
func (w *writer) put(ctx context.Context, ballots ...*pendingBallot) error {
	if len(ballots) == 0 {
		return nil
	}
	s := submission{ballots, make(chan error, 1)}
	select {
	case w.queue <- s:
	case <-ctx.Done():
		return ctx.Err()
	case <-w.ended:
		return errStopped
	}
	select {
	case err := <-s.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-w.ended:
		return errStopped
	}
}

// run stores batches until ctx ends.
func (w *writer) run(ctx context.Context) error {
	defer close(w.ended)
	var last time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case first := <-w.queue:
			if first.ballots[0].inProposal {
				_ = actor.Sleep(ctx, w.proposalPause-time.Since(last)) // the transaction fails if ctx has ended
			}
			last = time.Now()
			w.serve(ctx, w.gather(first))
		}
	}
}

// gather adds waiting submissions to the first one, until the batch is full.
func (w *writer) gather(first submission) []submission {
	all := []submission{first}
	for size := len(first.ballots); size < writeBatch && len(w.queue) > 0; {
		s := <-w.queue
		all = append(all, s)
		size += len(s.ballots)
	}
	return all
}

// serve writes submissions together, and replies to each. If an active set was evicted, it writes them one by one, so
// that only the submission with that set fails.
func (w *writer) serve(ctx context.Context, all []submission) {
	var batch []*pendingBallot
	for _, s := range all {
		batch = append(batch, s.ballots...)
	}
	err := w.write(ctx, batch)
	for _, s := range all {
		if errors.Is(err, errSetEvicted) && len(all) > 1 {
			s.done <- w.write(ctx, s.ballots)
		} else {
			s.done <- err
		}
	}
}
