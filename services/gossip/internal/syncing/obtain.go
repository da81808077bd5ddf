package syncing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// sampleSize is the number of objects that are fetched before the others of a list. A false list fails with them.
	// The sampleSize of a true list brings the PoET proofs that the others would lack too, and be validated twice for.
	sampleSize = 8
	// A list is dropped when more than one in badShare of its objects, and more than a sample, are not available.
	badShare = 8
	// refusalsPerFailure is how many refused objects count as one of those. An honest peer can have some.
	refusalsPerFailure = 128
)

// errUnavailable is returned if the node lacks objects that peers list.
var errUnavailable = errors.New("listed objects, or what they depend on, are not available")

// claim is a list of one peer, whose objects are being fetched.
type claim struct {
	from peer.ID
	kind wire.Hint
	// stored counts the listed objects that are stored, failed those that may be later, and refused the others.
	stored, failed, refused atomic.Int64
	// fetched, unless it is nil, is set whenever an object that the node lacked is stored.
	fetched *atomic.Bool
}

func (c *claim) count(outcomes []contract.FetchOutcome) {
	for _, outcome := range outcomes {
		switch outcome {
		case contract.FetchStored:
			c.stored.Add(1)
			if c.fetched != nil {
				c.fetched.Store(true)
			}
		case contract.FetchRejected:
			c.refused.Add(1)
		default:
			c.failed.Add(1)
		}
	}
}

// isDubious reports whether so many objects were not delivered that the rest of the list is not worth fetching.
func (c *claim) isDubious() bool {
	bad := c.failed.Load() + c.refused.Load()/refusalsPerFailure
	tolerated := sampleSize + c.stored.Load()/badShare
	return bad > tolerated
}

func (c *claim) err() error {
	if failed := c.failed.Load(); failed > 0 || c.isDubious() {
		return fmt.Errorf("%w: %d of kind %s", errUnavailable, failed+c.refused.Load(), c.kind)
	}
	return nil
}

// obtain fetches, in order, the objects that a peer lists and the node lacks, until the claim is dubious. What is
// not stored shows in the claim.
func (s *Syncer) obtain(ctx context.Context, c *claim, hashes []wire.Hash32) error {
	first := min(len(hashes), sampleSize)
	if err := s.obtainPart(ctx, c, hashes[:first]); err != nil {
		return err
	}
	parts, running := actor.NewGroup(ctx)
	parts.SetLimit(2) // one part is requested while the last of the other are validated
	for part := range slices.Chunk(hashes[first:], max(s.cfg.ATXBatch, 1)) {
		if running.Err() != nil || c.isDubious() {
			break
		}
		parts.Go(func() error { return s.obtainPart(running, c, part) })
	}
	return errors.Join(parts.Wait(), context.Cause(ctx))
}

// obtainPart fetches the objects that are not stored yet, and counts all of them in the claim.
func (s *Syncer) obtainPart(ctx context.Context, c *claim, hashes []wire.Hash32) error {
	if c.isDubious() {
		return nil
	}
	lacking, err := s.lacking(ctx, c.kind, hashes)
	if err != nil {
		return err
	}
	c.stored.Add(int64(len(hashes) - len(lacking)))
	if len(lacking) > 0 {
		request := contract.FetchRequest{Hashes: lacking, Peers: []string{c.from.String()}}
		c.count(s.deps.Peers.Fetch(ctx, c.kind, request).Outcomes)
	}
	return context.Cause(ctx)
}

// lacking returns the hashes whose objects are not stored. The tasks of other peers store them at any time.
func (s *Syncer) lacking(ctx context.Context, kind wire.Hint, hashes []wire.Hash32) ([]wire.Hash32, error) {
	if len(hashes) == 0 {
		return nil, nil
	}
	const offset, length = 0, 1 // one byte shows that an object exists
	stored, err := s.deps.Store(ctx).Parts(kind, hashes, offset, length)
	return slices.DeleteFunc(slices.Clone(hashes), func(hash wire.Hash32) bool { return stored[hash].Size > 0 }), err
}
