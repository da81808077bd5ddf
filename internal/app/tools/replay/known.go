package replay

import (
	"context"
	_ "embed" // the queries
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Queries for the ids that a service already has.
var (
	knownPoetsSQL        = statement("known_poets")
	knownATXsSQL         = statement("known_atxs")
	knownMaliciousSQL    = statement("known_malicious")
	knownActiveSetsSQL   = statement("known_activesets")
	knownBallotsSQL      = statement("known_ballots")
	knownBlocksSQL       = statement("known_blocks")
	knownTransactionsSQL = statement("known_transactions")
)

// knownQuery returns the query for a kind, and the length of its key.
func knownQuery(k wire.Hint) (sql string, key int) {
	switch k {
	case wire.HintPoet:
		return knownPoetsSQL, 32
	case wire.HintATX:
		return knownATXsSQL, 32
	case wire.HintMalfeasance:
		return knownMaliciousSQL, 32
	case wire.HintActiveSet:
		return knownActiveSetsSQL, 32
	case wire.HintBallot:
		return knownBallotsSQL, 20
	case wire.HintBlock:
		return knownBlocksSQL, 20
	case wire.HintTX:
		return knownTransactionsSQL, 32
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
		rows, err := r.target.DB().Query(ctx, sql, keys)
		if err != nil {
			return err
		}
		var id []byte
		_, err = pgx.ForEachRow(rows, []any{&id}, func() error {
			known[string(id)] = struct{}{}
			return nil
		})
		return err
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
