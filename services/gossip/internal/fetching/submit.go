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
func (f *Fetcher) Backlog() (overdue, missed int64) { return f.overdue.Load(), f.missed.Load() }

// submit has the owner validate and store a copy. It repeats the request while the owner is busy or restarts.
// After a timeout it repeats it with twice the time: a large set is too costly to be fetched again, and so is the
// list of ATXs that would be dropped with those that wait while RandomX builds its dataset.
func (f *Fetcher) submit(ctx context.Context, k key, d delivery) (r validation.Result, err error) {
	object := contract.FetchedObject{Peer: d.from.name, Hash: k.hash, Body: d.data, ForProposal: k.forProposal}
	if k.kind == wire.HintATX || k.kind == wire.HintPoet {
		late := time.AfterFunc(time.Second, func() { f.overdue.Add(1) })
		defer func() {
			if !late.Stop() {
				f.overdue.Add(-1)
			}
		}()
	}
	for timeout := validationTimeout; ; {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		if d.file != nil {
			r, err = bus.SubmitActiveSet(attempt, f.deps.Bus, object, d.file)
		} else {
			r, err = f.validated(func() (validation.Result, error) {
				return bus.Request(attempt, f.deps.Bus, contract.SyncIn(k.kind), object)
			})
		}
		cancel()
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
			telemetry.KeyPeer, d.from.id, telemetry.KeyErr, err)
	}
	return r, err
}

// Complete calls validate, and fetches what the message lacks, until nothing is missing or something is not
// available. The message's sender has claimed to have that. If it is gone, only a proposal is completed: that cannot
// wait for a list, and gossip drops the copies of other peers.
func (f *Fetcher) Complete(
	ctx context.Context, sender string, topic contract.GossipTopic, validate func() (validation.Result, error),
) (r validation.Result, err error) {
	kind := wire.HintATX
	if topic == contract.TopicProposal {
		kind = wire.HintProposal
	}
	for lacked := (progress{}); ; {
		if r, err = f.validated(validate); errors.Is(err, bus.Unavailable) && kind == wire.HintATX {
			f.missed.Add(1)
		}
		if err != nil || !lacked.advances(r.Missing) {
			return r, err
		}
		f.refresh()
		id, _ := peer.ParseID(sender)
		l := f.linkTo(id)
		connected, cancel := l.while(ctx)
		if kind == wire.HintProposal {
			connected = ctx
		}
		stored := connected.Err() == nil && f.dependencies(connected, l, kind, 1, r.Missing) == contract.FetchStored
		cancel()
		if !stored {
			return r, nil
		}
	}
}

// dependencies fetches what an object of a kind lacks, kind by kind in the order of the list, and returns the worst
// outcome. An invalid one says nothing about the sender: another peer may have sent it.
func (f *Fetcher) dependencies(
	ctx context.Context, sender *link, of wire.Hint, depth int, missing []validation.Missing,
) contract.FetchOutcome {
	var holders []peer.ID
	if sender != nil {
		holders = []peer.ID{sender.id}
	}
	for len(missing) > 0 {
		var all []need
		var others []validation.Missing
		for _, m := range missing {
			if m.Hint == missing[0].Hint {
				k := key{m.Hint, m.Hash, m.Hint == wire.HintTX && of == wire.HintProposal}
				all = append(all, need{key: k, holders: holders, sender: sender, depth: depth})
			} else {
				others = append(others, m)
			}
		}
		if all[0].kind == of && depth > maxDepth(of) { // the next validation reports the others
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
