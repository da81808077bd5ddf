package fetching

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxValidations is how often an object is validated. A ballot needs the most: it lacks
	// other ballots, then its active set, then the ATXs in that.
	maxValidations = 5
	// validationTimeout is for one validation; its object waits in the queue of the owner.
	validationTimeout = time.Minute
	// busyDelay is the pause before an object is submitted again to an owner that is busy.
	busyDelay = 200 * time.Millisecond
)

// submit has the owner validate and store an object.
func (f *Fetcher) submit(ctx context.Context, o *object, d delivery) (validation.Result, error) {
	object := contract.FetchedObject{Peer: d.peer.String(), Hash: o.hash, Body: d.data}
	r, err := f.complete(ctx, d.peer, o.depth, int64(len(d.data)), func() (validation.Result, error) {
		return f.validate(ctx, o.kind, object)
	})
	if err != nil && ctx.Err() == nil {
		f.deps.Log.Warn("validating a fetched object failed", "kind", o.kind, "hash", o.hash, telemetry.KeyPeer, d.peer,
			telemetry.KeyErr, err)
	}
	return r, err
}

// validate repeats the request while the owner is busy or restarts.
func (f *Fetcher) validate(
	ctx context.Context, kind wire.Hint, object contract.FetchedObject,
) (validation.Result, error) {
	for {
		attempt, cancel := context.WithTimeout(ctx, validationTimeout)
		r, err := bus.Request(attempt, f.deps.Bus, contract.SyncIn(kind), object)
		cancel()
		if !errors.Is(err, bus.Busy) && !errors.Is(err, bus.Unavailable) && !errors.Is(err, bus.Draining) {
			return r, err
		}
		if actor.Sleep(ctx, busyDelay) != nil {
			return r, err
		}
	}
}

// Complete calls validate, and fetches what the message lacks, until nothing is missing or
// something is not available. The message's sender is asked first.
func (f *Fetcher) Complete(
	ctx context.Context, sender string, validate func() (validation.Result, error),
) (validation.Result, error) {
	id, _ := peer.ParseID(sender) // without a valid id, others are asked
	return f.complete(ctx, id, 0, 0, validate)
}

// complete is Complete for a message that holds size bytes of f.memory.
func (f *Fetcher) complete(
	ctx context.Context, sender peer.ID, depth int, size int64, validate func() (validation.Result, error),
) (r validation.Result, err error) {
	for range maxValidations {
		if r, err = validate(); err != nil || len(r.Missing) == 0 {
			return r, err
		}
		f.memory.pinned.Add(size)
		outcome := f.dependencies(ctx, sender, depth+1, r.Missing)
		f.memory.pinned.Add(-size)
		switch outcome {
		case contract.FetchFailed:
			return r, nil
		case contract.FetchRejected:
			return validation.Result{
				Action: validation.Reject, Rule: "dependency", Detail: "it refers to an invalid object",
			}, nil
		}
	}
	return r, nil
}

// dependencies fetches objects kind by kind, in the order in which they are listed, and
// returns the worst outcome.
func (f *Fetcher) dependencies(
	ctx context.Context, sender peer.ID, depth int, missing []validation.Missing,
) contract.FetchOutcome {
	for len(missing) > 0 {
		kind := missing[0].Hint
		var hashes []wire.Hash32
		var others []validation.Missing
		for _, m := range missing {
			if m.Hint == kind {
				hashes = append(hashes, m.Hash)
			} else {
				others = append(others, m)
			}
		}
		outcomes := f.fetch(ctx, kind, hashes, []peer.ID{sender}, depth)
		for _, worst := range []contract.FetchOutcome{contract.FetchRejected, contract.FetchFailed} {
			if slices.Contains(outcomes, worst) {
				return worst
			}
		}
		missing = others
	}
	return contract.FetchStored
}
