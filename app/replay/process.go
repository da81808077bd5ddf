package replay

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// feedLayer submits hare's output and the weak coin.
func (r *run) feedLayer(ctx context.Context, layer wire.LayerID) error {
	certificates, err := r.feeds.certificates.all(func(c *history.Certificate) bool { return c.Layer <= layer })
	if err != nil {
		return err
	}
	layers, err := r.feeds.layers.all(func(l *history.Layer) bool { return l.Layer <= layer })
	if err != nil || layer <= r.processed {
		return err
	}
	for _, c := range certificates {
		if err := r.feedOutput(ctx, &c); err != nil {
			return err
		}
		r.tally(history.Certificates).Validated++
		r.tally(history.Certificates).Objects++
	}
	for _, l := range layers {
		if l.WeakCoin != nil && l.Layer > r.genesis {
			name := fmt.Sprintf("weak coin of layer %d", l.Layer)
			if err := r.submitLayer(ctx, history.Layers, name, l.Place,
				contract.LayerData{Layer: l.Layer, Coin: l.WeakCoin}); err != nil {
				return err
			}
		}
	}
	return nil
}

// feedOutput submits hare's output of a layer: the certificate, or only the block if there is
// no certificate or it cannot be validated.
func (r *run) feedOutput(ctx context.Context, c *history.Certificate) error {
	name := fmt.Sprintf("certificate of layer %d", c.Layer)
	if c.Blob != nil {
		result, err := r.importLayer(ctx, history.Certificates, name,
			contract.LayerData{Layer: c.Layer, Certificate: c.Blob})
		if err != nil {
			return err
		}
		if !committeeUnknown(&result) {
			r.reportUnlessAccepted(history.Certificates, name, c.Place, &result)
			return nil
		}
	}
	return r.submitLayer(ctx, history.Certificates, name, c.Place, contract.LayerData{Layer: c.Layer, Output: &c.Block})
}

// committeeUnknown reports whether a certificate could not be validated, because the source
// pruned the active set of its committee.
func committeeUnknown(result *validation.Result) bool { return result.Action == validation.Ignore }

func (r *run) submitLayer(
	ctx context.Context, k history.Kind, name string, place history.Place, data contract.LayerData,
) error {
	result, err := r.importLayer(ctx, k, name, data)
	if err == nil {
		r.reportUnlessAccepted(k, name, place, &result)
	}
	return err
}

func (r *run) importLayer(
	ctx context.Context, k history.Kind, name string, data contract.LayerData,
) (result validation.Result, err error) {
	began := time.Now()
	defer func() { r.tally(k).Seconds += time.Since(began).Seconds() }()
	err = r.retry(ctx, name, func(ctx context.Context) (err error) {
		result, err = bus.Request(ctx, r.target.Bus(), contract.ImportLayer(), data)
		return err
	})
	return result, err
}

func (r *run) reportUnlessAccepted(k history.Kind, name string, place history.Place, result *validation.Result) {
	if result.Action != validation.Accept {
		r.reportDifference(k, Difference{name, "validation", place.String(), resultText(result), "accepted"})
	}
}

// maxMissing is how often processing a layer may report missing blocks.
const maxMissing = 16

// process has the target process the layer, unless it did before, and compares the layers that
// are verified by then.
func (r *run) process(ctx context.Context, layer wire.LayerID) (err error) {
	if layer <= r.processed {
		return nil
	}
	began := time.Now()
	if r.verified, err = r.processWith(ctx, layer); err != nil {
		return err
	}
	t := r.tally(history.Layers)
	t.Seconds += time.Since(began).Seconds()
	t.Objects++
	t.Validated++
	r.processed = layer
	r.progress.Layer(layer, r.last)
	return r.compareUpTo(ctx, min(r.verified, r.settled))
}

// tallyNext tallies the votes of the layer in which the source ended. The other node did so at
// the start of the layer, to vote itself (spec 06 §9.15), and the votes may have decided the
// validity of the last block.
func (r *run) tallyNext(ctx context.Context) error {
	next := r.last + 1
	if r.voted < next || r.processed >= next {
		return nil
	}
	r.clock.Set(r.times.Start(next).Add(r.params.LayerDuration / 2))
	return r.retry(ctx, fmt.Sprintf("tally layer %d", next), func(ctx context.Context) error {
		_, err := bus.Request(ctx, r.target.Bus(), contract.ProcessLayer(), contract.ProcessRequest{Layer: next})
		return err
	})
}

// processWith processes a layer, and supplies missing blocks.
func (r *run) processWith(ctx context.Context, layer wire.LayerID) (verified wire.LayerID, err error) {
	for range maxMissing {
		var reply contract.ProcessReply
		err := r.retry(ctx, fmt.Sprintf("process layer %d", layer), func(ctx context.Context) (err error) {
			reply, err = bus.Request(ctx, r.target.Bus(), contract.ProcessLayer(),
				contract.ProcessRequest{Layer: layer})
			return err
		})
		if err != nil || len(reply.Missing) == 0 {
			return min(reply.Verified, reply.InState), err
		}
		waiting := object{}
		for _, id := range reply.Missing {
			waiting.missing = append(waiting.missing, validation.Missing{Hint: wire.HintBlock, Hash: wire.Pad32(id)})
		}
		supplied, err := r.supply(ctx, []object{waiting}, 0)
		if err != nil {
			return 0, err
		}
		if !supplied {
			return 0, fmt.Errorf("the node requires %s", r.describe(waiting.missing))
		}
	}
	return 0, errors.New("the node still reports missing blocks")
}
