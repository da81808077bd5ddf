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
	// validationTimeout is for one validation; its object waits in the queue of the owner.
	validationTimeout = time.Minute
	// busyDelay is the pause before an object is submitted again to an owner that is busy.
	busyDelay = 200 * time.Millisecond
)

// Backlog returns how many fetched objects have been waiting for activation for more than a second, and how often
// the node has missed gossip so far: because no replica of activation was running, or because its last peer had left.
func (f *Fetcher) Backlog() (overdue, missed int64) { return f.overdue.Load(), f.gossipGaps.Load() }

// submit has the owner validate and store a copy. It repeats the request while the owner is busy or restarts.
// After a timeout it repeats it with twice the time: a large set is too costly to be fetched again, and so is the
// list of ATXs that would be dropped with those that wait while RandomX builds its dataset.
func (f *Fetcher) submit(ctx context.Context, k key, d delivery) (result validation.Result, err error) {
	if k.kind == wire.HintATX || k.kind == wire.HintPoet {
		done := f.countIfOverdue()
		defer done()
	}
	timeout := validationTimeout
	for {
		result, err = f.submitOnce(ctx, k, d, timeout)
		busy := errors.Is(err, bus.Busy) || errors.Is(err, bus.Unavailable) || errors.Is(err, bus.Draining)
		if errors.Is(err, bus.DeadlineExceeded) {
			busy = true
			timeout = min(2*timeout, maxDuration)
		}
		if !busy || actor.Sleep(ctx, busyDelay) != nil {
			break
		}
	}
	if err != nil && ctx.Err() == nil {
		f.deps.Log.Warn("validating a fetched object failed", "kind", k.kind, "hash", k.hash,
			telemetry.KeyPeer, d.from.id, telemetry.KeyReason, err)
	}
	return result, err
}

// submitOnce sends a copy to its owner, and waits for the result.
func (f *Fetcher) submitOnce(ctx context.Context, k key, d delivery, timeout time.Duration) (validation.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	object := contract.FetchedObject{Peer: d.from.name, Hash: k.hash, Body: d.data, ForProposal: k.forProposal}
	if d.file != nil {
		return bus.SubmitActiveSet(ctx, f.deps.Bus, object, d.file)
	}
	return f.validateNoticingEviction(func() (validation.Result, error) {
		return bus.Request(ctx, f.deps.Bus, contract.SyncIn(k.kind), object)
	})
}

// countIfOverdue adds an object to the Backlog after a second, until done is called.
func (f *Fetcher) countIfOverdue() (done func()) {
	late := time.AfterFunc(time.Second, func() { f.overdue.Add(1) })
	return func() {
		if !late.Stop() {
			f.overdue.Add(-1)
		}
	}
}

// Complete calls validate, and fetches what the message lacks, until nothing is missing or something is not
// available. The message's sender has claimed to have that. If it is gone, only a proposal is completed: that cannot
// wait for a list, and gossip drops the copies of other peers.
func (f *Fetcher) Complete(
	ctx context.Context, sender string, topic contract.GossipTopic, validate func() (validation.Result, error),
) (result validation.Result, err error) {
	kind := wire.HintATX
	if topic == contract.TopicProposal {
		kind = wire.HintProposal
	}
	var lacked lackHistory
	for {
		result, err = f.validateNoticingEviction(validate)
		if errors.Is(err, bus.Unavailable) && kind == wire.HintATX {
			f.gossipGaps.Add(1)
		}
		if err != nil || !lacked.recordIfNew(result.Missing) {
			return result, err
		}
		f.refreshLinks()
		id, _ := peer.ParseID(sender)
		from := f.linkTo(id)
		connected, cancel := from.whileConnected(ctx)
		if kind == wire.HintProposal {
			connected = ctx
		}
		stored := connected.Err() == nil &&
			f.fetchDependencies(connected, from, kind, firstDepth, result.Missing) == contract.FetchStored
		cancel()
		if !stored {
			return result, nil
		}
	}
}

// fetchDependencies fetches what an object of a kind lacks, kind by kind in the order of the list, and returns the
// worst outcome. An invalid one says nothing about the sender: another peer may have sent it.
func (f *Fetcher) fetchDependencies(
	ctx context.Context, sender *link, dependent wire.Hint, depth int, missing []validation.Missing,
) contract.FetchOutcome {
	for len(missing) > 0 {
		all, others := needsOfFirstKind(sender, dependent, depth, missing)
		if all[0].kind == dependent && depth > maxDepth(dependent) { // the next validation reports the others
			return f.descend(ctx, sender, all[0].key)
		}
		outcomes := f.fetch(ctx, all)
		for _, worst := range []contract.FetchOutcome{contract.FetchRejected, contract.FetchFailed} {
			if slices.Contains(outcomes, worst) {
				return worst
			}
		}
		missing = others
	}
	return contract.FetchStored
}

// needsOfFirstKind returns a need for each missing object that has the kind of the first one, and the other objects.
func needsOfFirstKind(
	sender *link, dependent wire.Hint, depth int, missing []validation.Missing,
) (all []need, others []validation.Missing) {
	var holders []peer.ID
	if sender != nil {
		holders = []peer.ID{sender.id}
	}
	kind := missing[0].Hint
	forProposal := kind == wire.HintTX && dependent == wire.HintProposal
	for _, m := range missing {
		if m.Hint != kind {
			others = append(others, m)
			continue
		}
		k := key{kind: kind, hash: m.Hash, forProposal: forProposal}
		all = append(all, need{key: k, holders: holders, sender: sender, depth: depth})
	}
	return all, others
}
