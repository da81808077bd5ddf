package replay

import (
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// known has the statements that select the stored ones of some objects.
var known = map[wire.Hint]string{
	wire.HintPoet: "known_poets", wire.HintATX: "known_atxs", wire.HintMalfeasance: "known_malicious",
	wire.HintActiveSet: "known_activesets", wire.HintBallot: "known_ballots", wire.HintBlock: "known_blocks",
	wire.HintTX: "known_transactions",
}

func keys(objects []object) [][]byte {
	return slicesx.Map(objects, func(o *object) []byte { return history.Key(o.kind, o.hash) })
}

// missingInTarget returns the objects that their owner does not have. All must be of one kind.
func (r *run) missingInTarget(ctx context.Context, objects []object) ([]object, error) {
	kind := objects[0].kind
	found := make(map[wire.Hash32]bool)
	err := r.query(ctx, fmt.Sprintf("look up %s", kind), func(ctx context.Context) error {
		return store.Query[[]byte](ctx, r.target.DB(), statement(known[kind]), keys(objects)).
			Each(func(id []byte) { found[wire.LeftAligned32(id)] = true })
	})
	return slices.DeleteFunc(slices.Clone(objects), func(o object) bool { return found[o.hash] }), err
}
