package replay

import (
	"context"
	_ "embed" // the queries
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// knownQuery returns the query for a kind, and the length of its key.
func knownQuery(k wire.Hint) (sql string, key int) {
	switch k {
	case wire.HintPoet:
		return statement("known_poets"), 32
	case wire.HintATX:
		return statement("known_atxs"), 32
	case wire.HintMalfeasance:
		return statement("known_malicious"), 32
	case wire.HintActiveSet:
		return statement("known_activesets"), 32
	case wire.HintBallot:
		return statement("known_ballots"), 20
	case wire.HintBlock:
		return statement("known_blocks"), 20
	case wire.HintTX:
		return statement("known_transactions"), 32
	}
	return "", 0
}

// unknown returns the objects that their owner does not have. All must be of one kind.
func (r *run) unknown(ctx context.Context, objects []object) ([]object, error) {
	sql, key := knownQuery(objects[0].kind)
	if sql == "" {
		return objects, nil
	}
	keys := store.Column(objects, func(o *object) []byte { return o.hash[:key] })
	known := make(map[string]struct{})
	err := r.query(ctx, fmt.Sprintf("look up %s", objects[0].kind), func(ctx context.Context) error {
		return store.Query[[]byte](ctx, r.target.DB(), sql,
			keys).Each(func(id []byte) { known[string(id)] = struct{}{} })
	})
	if err != nil {
		return nil, err
	}
	var fresh []object
	for _, o := range objects {
		if _, ok := known[string(o.hash[:key])]; !ok {
			fresh = append(fresh, o)
		}
	}
	return fresh, nil
}
