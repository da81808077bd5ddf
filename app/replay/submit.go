package replay

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// batchSize is how many rows are read, submitted and compared together.
	batchSize = 1024
	// inFlight is the most concurrent requests.
	inFlight = 512
	// maxDepth is the longest chain of missing objects.
	maxDepth = 64
)

// object is an object that a peer could have served.
type object struct {
	kind  wire.Hint
	hash  wire.Hash32
	body  []byte
	name  string
	place history.Place
	// mayBeInvalid: a rejection is no difference, since the source has it as invalid.
	mayBeInvalid bool
	// current is the current layer for the object's validation, if it is later than the
	// clock's; else 0.
	current wire.LayerID
	// missing are the objects that the validation of this one requires.
	missing []validation.Missing
}

// id identifies the object in the lists of missing objects.
func (o object) id() validation.Missing { return validation.Missing{Hint: o.kind, Hash: o.hash} }

// submit submits objects of one kind to their owner, except those that it already has, and
// counts them.
func (r *run) submit(ctx context.Context, k history.Kind, objects []object) error {
	if len(objects) == 0 {
		return nil
	}
	t := r.tally(k)
	began := time.Now()
	defer func() { t.Seconds += time.Since(began).Seconds() }()
	fresh, err := r.missingInTarget(ctx, objects)
	if err != nil {
		return err
	}
	t.Known += len(objects) - len(fresh)
	t.Validated += len(fresh)
	if err := r.deliver(ctx, k, fresh, 0); err != nil {
		return err
	}
	t.Objects += len(objects)
	r.progress.Objects(k, t.Objects, r.src.Count(k))
	return nil
}

// deliver submits objects until all are accepted or rejected. Objects with missing dependencies
// are submitted again, after others of the batch, or after their dependencies were read from
// the source.
//
// It terminates: each round accepts or rejects an object, or is followed by the first submission
// of a dependency, or by a ballot that is retried as an old one.
func (r *run) deliver(ctx context.Context, k history.Kind, objects []object, depth int) error {
	for len(objects) > 0 {
		waiting, err := r.round(ctx, k, objects)
		if err != nil {
			return err
		}
		madeProgress := len(waiting) < len(objects)
		objects = waiting
		if madeProgress {
			continue
		}
		supplied, err := r.supply(ctx, waiting, depth)
		if err != nil {
			return err
		}
		if supplied || r.retryAsOldBallots(waiting) {
			continue
		}
		for i := range waiting {
			r.reject(k, &waiting[i], "depends on "+r.describe(waiting[i].missing))
		}
		return nil
	}
	return nil
}

// round submits each object once, and returns those with missing dependencies.
func (r *run) round(ctx context.Context, k history.Kind, objects []object) (waiting []object, err error) {
	results := make([]validation.Result, len(objects))
	group, validating := actor.NewGroup(ctx)
	group.SetLimit(inFlight)
	for i := range objects {
		group.Go(func() (err error) {
			results[i], err = r.validate(validating, &objects[i])
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for i := range results {
		o := objects[i]
		result := &results[i]
		switch {
		case result.Action == validation.Accept:
		case len(result.Missing) > 0:
			o.missing = result.Missing
			waiting = append(waiting, o)
		default:
			r.reject(k, &o, resultText(result))
		}
	}
	return waiting, nil
}

func (r *run) validate(ctx context.Context, o *object) (result validation.Result, err error) {
	err = r.retry(ctx, fmt.Sprintf("%s (%s)", o.name, o.place), func(ctx context.Context) (err error) {
		fetched := contract.FetchedObject{Hash: o.hash, Body: o.body, Current: o.current}
		if o.kind == wire.HintActiveSet {
			result, err = bus.SubmitActiveSet(ctx, r.target.Bus(), fetched, bytes.NewReader(o.body))
		} else {
			result, err = bus.Request(ctx, r.target.Bus(), contract.SyncIn(o.kind), fetched)
		}
		return err
	})
	return result, err
}

func resultText(result *validation.Result) string {
	return fmt.Sprintf("%s (%s: %s)", result.Action, result.Rule, result.Detail)
}

// reject counts an object that its owner did not accept, and reports it with the reason. It
// is not submitted again as a dependency.
func (r *run) reject(k history.Kind, o *object, reason string) {
	if r.rejected[o.id()] {
		return
	}
	r.supplied[o.id()] = true
	r.rejected[o.id()] = true
	r.tally(k).Refused++
	if !o.mayBeInvalid {
		r.reportDifference(k, Difference{o.name, "validation", o.place.String(), reason, "accepted"})
	}
}

// retryAsOldBallots has ballots validated with the network's real current layer if they depend on
// an active set that the source does not have. Nodes prune the sets of old epochs, and a node
// that syncs does not need them (spec 06 §7.3), except the sets of the last two epochs. It
// reports whether that changed any ballot.
func (r *run) retryAsOldBallots(waiting []object) (changed bool) {
	for i := range waiting {
		o := &waiting[i]
		set := func(m validation.Missing) bool { return m.Hint == wire.HintActiveSet }
		isCurrentBallot := o.kind == wire.HintBallot && o.current == 0
		if isCurrentBallot && slices.ContainsFunc(o.missing, set) {
			o.current = r.current
			changed = true
		}
	}
	return changed
}

// supply submits missing objects from the source, each once per replay. It reports whether
// there were any.
func (r *run) supply(ctx context.Context, waiting []object, depth int) (supplied bool, err error) {
	if depth >= maxDepth {
		return false, nil
	}
	byKind, err := r.readMissing(ctx, waiting)
	if err != nil {
		return false, err
	}
	for _, kind := range contract.Hints() {
		if len(byKind[kind]) == 0 {
			continue
		}
		supplied = true
		fresh, err := r.missingInTarget(ctx, byKind[kind])
		if err != nil {
			return false, err
		}
		if err := r.deliver(ctx, history.KindOf(kind), fresh, depth+1); err != nil {
			return false, err
		}
	}
	return supplied, nil
}

// readMissing reads the objects that others wait for from the source, unless they were requested before.
func (r *run) readMissing(ctx context.Context, waiting []object) (map[wire.Hint][]object, error) {
	byKind := make(map[wire.Hint][]object)
	for i := range waiting {
		for _, m := range waiting[i].missing {
			if _, done := r.supplied[m]; done {
				continue
			}
			body, err := r.src.Object(ctx, m.Hint, m.Hash)
			if err != nil {
				return nil, err
			}
			r.supplied[m] = body != nil
			if body == nil {
				continue
			}
			byKind[m.Hint] = append(byKind[m.Hint], object{
				kind: m.Hint, hash: m.Hash, body: body,
				name: fmt.Sprintf("%s %s", m.Hint, m.Hash), place: history.Place{File: "dependency"},
			})
		}
	}
	return byKind, nil
}

// describe names the first missing object, and why it is not available.
func (r *run) describe(missing []validation.Missing) string {
	if len(missing) == 0 {
		return "nothing"
	}
	m := missing[0]
	why := "which the source does not have"
	switch {
	case r.rejected[m]:
		why = "which was rejected"
	case r.supplied[m]:
		why = "which was accepted"
	}
	s := fmt.Sprintf("%s %s, %s", m.Hint, m.Hash, why)
	if len(missing) > 1 {
		s += fmt.Sprintf(", and %d more", len(missing)-1)
	}
	return s
}
