package activation

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of ATX details.
var (
	detailsByIDSQL = statement("details_by_id")
	honestIDsSQL   = statement("honest_ids")
)

// ATXDetails has the fields of an ATX that users see.
type ATXDetails struct {
	ATX
	Sequence uint64
	// Units is the number of effective units.
	Units uint32
	// Previous are its previous ATXs, in its order; none if it is the first ATX of all its
	// identities.
	Previous []wire.ATXID
}

// DetailsByID reads ATXs by id, in any order. Unknown ones are omitted.
func DetailsByID(ctx context.Context, q store.Querier, ids []wire.ATXID) ([]ATXDetails, error) {
	keys := store.Column(ids, func(id *wire.ATXID) []byte { return id[:] })
	rows, err := q.Query(ctx, detailsByIDSQL, keys)
	if err != nil {
		return nil, fmt.Errorf("read details of atxs: %w", err)
	}
	out, err := pgx.CollectRows(rows, scanDetails)
	if err != nil {
		return nil, fmt.Errorf("read details of atxs: %w", err)
	}
	return out, nil
}

func scanDetails(row pgx.CollectableRow) (a ATXDetails, err error) {
	var id, node, coinbase []byte
	var previous [][]byte
	var epoch, weight, base, ticks, nonce, sequence, units int64
	if err = row.Scan(&a.Seq, &id, &epoch, &node, &coinbase, &weight, &base, &ticks, &nonce, &a.Received,
		&sequence, &units, &previous); err != nil {
		return a, err
	}
	a.ID, a.Node, a.Coinbase = wire.ATXID(id), wire.NodeID(node), wire.Address(coinbase)
	a.PublishEpoch = wire.EpochID(epoch)
	a.Weight, a.BaseHeight, a.Ticks, a.VRFNonce = uint64(weight), uint64(base), uint64(ticks), uint64(nonce)
	a.Sequence, a.Units = uint64(sequence), uint32(units)
	for _, p := range previous {
		a.Previous = append(a.Previous, wire.ATXID(p))
	}
	return a, nil
}

// HonestIDs reads the ATXs that identities published in an epoch, except malicious ones. They are
// ascending and start after an id, or at the first one if after is nil.
func HonestIDs(
	ctx context.Context, q store.Querier, publish wire.EpochID, after []byte, limit int,
) ([]wire.ATXID, error) {
	rows, err := q.Query(ctx, honestIDsSQL, int64(publish), append([]byte{}, after...), limit)
	if err != nil {
		return nil, fmt.Errorf("read honest atxs of epoch %d: %w", publish, err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (wire.ATXID, error) {
		var id []byte
		if err := row.Scan(&id); err != nil {
			return wire.ATXID{}, err
		}
		return wire.ATXID(id), nil
	})
	if err != nil {
		return nil, fmt.Errorf("read honest atxs of epoch %d: %w", publish, err)
	}
	return out, nil
}
