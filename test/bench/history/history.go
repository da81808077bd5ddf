package history

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// History is a generated network. It is safe for concurrent use.
type History struct {
	size     Size
	params   network.Params
	prefix   wire.Hash20
	dir      string
	progress func(table string)

	files []*os.File
	err   atomic.Pointer[error]

	keys table
	// drawers draw the VRFs of the heavy identities.
	drawers [heavy]*vrf.Drawer
	epochs  map[wire.EpochID]*epoch
	// chain has the layers from the effective genesis to Last.
	chain []link
	// summary is computed once, and only for a reader of the rows.
	summary func() *summary
}

// epoch has the ATXs that target an epoch.
type epoch struct {
	id   wire.EpochID
	size int
	// atxs has their ids by identity, and sorted has them ascending.
	atxs, sorted table
	// anchor is the first identity's ATX, which is the highest and the positioning ATX of all in the next epoch.
	anchor wire.ATXID
	// sets are the active sets that ballots name. The first has all ATXs.
	sets [3]*Set
	// voters has the draws of the light identities that vote in live layers, and draws has all in these layers.
	voters []draw
	draws  map[wire.LayerID][]draw
}

// Open returns the history of a size, whose tables are in dir. It computes those that are missing, and calls progress
// with the name of each. A tick must be one leaf of a PoET's proof, and a unit of PoST data must be allowed.
func Open(ctx context.Context, dir string, params network.Params, size Size, progress func(string)) (*History, error) {
	if err := errors.Join(size.Check(params.LayersPerEpoch), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, err
	}
	h := &History{
		size: size, params: params, prefix: params.Genesis.ID(), dir: dir, progress: progress,
		epochs: make(map[wire.EpochID]*epoch),
	}
	for identity := range h.drawers {
		h.drawers[identity] = vrf.NewDrawer(seedOf(identity))
	}
	h.summary = sync.OnceValue(func() *summary { return h.summarize(ctx) })
	if err := h.open(ctx); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return h, nil
}

func (h *History) open(ctx context.Context) (err error) {
	if h.keys, err = h.openTable(ctx, "keys", h.size.ATXs, h.fillKeys); err != nil {
		return err
	}
	for id := firstEpoch; id <= h.Current()+1; id++ {
		e := &epoch{id: id, size: h.size.atxs(id)}
		h.epochs[id] = e
		if err := h.openDraws(ctx, e); err != nil {
			return err
		}
		if err := h.openATXs(ctx, e); err != nil {
			return err
		}
	}
	return h.link(ctx)
}

func (h *History) openATXs(ctx context.Context, e *epoch) (err error) {
	e.atxs, err = h.openTable(ctx, "atxs-"+e.id.String(), e.size, func(from int, ids []wire.Hash32) {
		for i, a := range h.pastATXs(e, from, from+len(ids)) {
			ids[i] = wire.Hash32(a.ID())
		}
	})
	if err != nil {
		return err
	}
	e.anchor = wire.ATXID(e.atxs.read(0, 1)[0])
	sorted := sync.OnceValue(func() []wire.Hash32 {
		ids := e.atxs.read(0, e.size)
		slices.SortFunc(ids, wire.Compare[wire.Hash32])
		return ids
	})
	e.sorted, err = h.openTable(ctx, "set-"+e.id.String(), e.size, func(from int, ids []wire.Hash32) {
		copy(ids, sorted()[from:])
	})
	if err != nil {
		return err
	}
	for omitted := range e.sets {
		e.sets[omitted] = h.Set(e.id, omitted)
	}
	return h.Err()
}

// Close closes the tables.
func (h *History) Close() (err error) {
	for _, f := range h.files {
		err = errors.Join(err, f.Close())
	}
	return err
}

func (h *History) fail(err error) { h.err.CompareAndSwap(nil, &err) }

// Err returns the first error of reading a table. All results since then are invalid.
func (h *History) Err() error {
	if err := h.err.Load(); err != nil {
		return *err
	}
	return nil
}

// Current returns the epoch in which the past ends.
func (h *History) Current() wire.EpochID { return h.size.Current() }

// Last returns the last layer of the past.
func (h *History) Last() wire.LayerID { return h.size.Last(h.params.LayersPerEpoch) }

// End returns the last live layer.
func (h *History) End() wire.LayerID {
	first, count := h.size.live(h.Current()+1, h.params.LayersPerEpoch)
	return first + wire.LayerID(count) - 1
}

// Beacon returns the beacon of an epoch.
func Beacon(epoch wire.EpochID) wire.Beacon {
	return wire.Beacon{0xbe, 0xac, byte(epoch >> 8), byte(epoch)}
}

// Sample has objects of the last layer of the past.
type Sample struct {
	Block wire.BlockID
	// ATX and Node belong to a light identity.
	ATX  wire.ATXID
	Node wire.NodeID
	// Pool is the coinbase of about 5 % of all identities.
	Pool wire.Address
}

// Sample returns objects to ask a node about.
func (h *History) Sample() Sample {
	voters := h.pastVoters(h.Last())
	v := voters[len(voters)-1]
	return Sample{Block: h.linkOf(h.Last()).block, ATX: v.atx, Node: v.key, Pool: h.coinbase(0, wire.NodeID{})}
}
