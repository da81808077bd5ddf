package activation

import (
	"context"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Listed is an ATX in a list.
type Listed struct {
	ID           wire.ATXID
	Node         wire.NodeID `db:"node_id"`
	PublishEpoch wire.EpochID
	Coinbase     wire.Address
	Weight       uint64
	BaseHeight   uint64
	Ticks        uint64 `db:"tick_count"`
	// Units is the number of effective units.
	Units uint32 `db:"effective_units"`
}

// ATXFilter filters ATXs. Nil fields match all.
type ATXFilter struct {
	// From and To are the first and last publish epoch; To 0 is no limit.
	From, To wire.EpochID
	// IDs and Nodes may have any length; an ID of a wrong length matches nothing.
	IDs, Nodes [][]byte
	Coinbase   *wire.Address
	// After is the last ATX of the previous page; nil for the first page.
	After *Listed
}

// Cursors caches the cursors of lists of ATXs; nil is no cache.
type Cursors = *pagecache.Cursors[atxList, Listed]

// NewCursors returns an empty cache.
func NewCursors() Cursors { return pagecache.New[atxList, Listed]() }

// atxList identifies a list of ATXs.
type atxList struct {
	from, to    wire.EpochID
	coinbase    wire.Address
	hasCoinbase bool
}

// ListATXs lists ATXs by publish epoch, then id. With cursors it must run in a
// repeatable-read transaction.
func ListATXs(
	ctx context.Context, q store.Querier, f ATXFilter, cursors Cursors, limit, offset int64,
) ([]Listed, error) {
	if f.After != nil || f.namesATXs() {
		return f.page(ctx, q, limit, offset)
	}
	offset, err := f.skipEpochs(ctx, q, offset)
	if store.NotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if cursors == nil {
		return f.page(ctx, q, limit, offset)
	}
	// Rows are never changed, and only deleted all together, so the last one of the epochs is the version. A list of
	// very many epochs gets a new version with each ATX, because finding its own last one would read all its epochs.
	last, err := store.Query[int64](ctx, q, statement("last_atx"), f.From, f.last()).One()
	if err != nil {
		return nil, err
	}
	list := atxList{from: f.From, to: f.To}
	if f.Coinbase != nil {
		list.coinbase = *f.Coinbase
		list.hasCoinbase = true
	}
	key := func(a *Listed) Listed { return *a }
	return pagecache.Read(cursors, list, last, offset, key, func(after *Listed, skip int64) ([]Listed, error) {
		f.After = after
		return f.page(ctx, q, limit, skip)
	})
}

// skipEpochs removes the epochs from the filter that an offset skips, and returns the rest of the offset. It fails with
// pgx.ErrNoRows if the list ends before it.
func (f *ATXFilter) skipEpochs(ctx context.Context, q store.Querier, offset int64) (rest int64, err error) {
	if offset == 0 {
		return 0, nil
	}
	sql := statement("seek_epoch")
	args := []any{f.From, f.last(), offset}
	if f.Coinbase != nil {
		sql = statement("seek_coinbase_epoch")
		args = append(args, f.Coinbase)
	}
	err = q.QueryRow(ctx, sql, args...).Scan(&f.From, &rest)
	return rest, err
}

// last returns the last publish epoch.
func (f *ATXFilter) last() int64 {
	if f.To == 0 {
		return math.MaxUint32
	}
	return int64(f.To)
}

// place is where a list continues: offset ATXs after an id, or after a prefix of ids, in an epoch.
type place struct {
	epoch  int64
	id     []byte
	offset int64
}

// seek returns the same place in the list of all ATXs, with an offset that stays within a prefix. It fails with
// pgx.ErrNoRows if the list ends before it.
func (p place) seek(ctx context.Context, q store.Querier, lastEpoch int64) (near place, err error) {
	const mode = pgx.QueryExecModeCacheDescribe
	passed, err := store.Query[int64](ctx, q, statement("count_passed_atxs"), mode, p.epoch, p.id).One()
	if err != nil {
		return place{}, err
	}
	offset := min(p.offset, math.MaxInt64-passed-1) + passed
	err = q.QueryRow(ctx, statement("seek_atxs"), mode, p.epoch, p.id, lastEpoch, offset).
		Scan(&near.epoch, &near.id, &near.offset)
	return near, err
}

// page runs the statement for the index that fits the filter.
func (f *ATXFilter) page(ctx context.Context, q store.Querier, limit, offset int64) ([]Listed, error) {
	from, err := f.start(ctx, q, offset)
	if store.NotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	args := pgx.StrictNamedArgs{
		"first_epoch": from.epoch,
		"after_id":    from.id,
		"last_epoch":  f.last(),
		"page_size":   limit,
		"skipped":     from.offset,
		"max_bigint":  int64(math.MaxInt64),
	}
	var sql string
	switch {
	case f.namesATXs():
		sql = statement("list_named_atxs")
		args["coinbase"] = f.Coinbase
		args["ids"] = f.IDs
		args["node_ids"] = f.Nodes
	case f.Coinbase != nil:
		sql = statement("list_coinbase_atxs")
		args["coinbase"] = f.Coinbase
	default:
		sql = statement("list_atxs")
	}
	return store.Query[Listed](ctx, q, sql, pgx.QueryExecModeCacheDescribe, args).All()
}

// start returns where a page begins. In the list of all ATXs it skips most of the offset, by reading only an index.
func (f *ATXFilter) start(ctx context.Context, q store.Querier, offset int64) (place, error) {
	from := place{epoch: int64(f.From), id: []byte{}, offset: offset}
	if f.After != nil && f.After.PublishEpoch >= f.From {
		from.epoch = int64(f.After.PublishEpoch)
		from.id = f.After.ID[:]
	}
	listsAll := !f.namesATXs() && f.Coinbase == nil
	if listsAll && offset > 0 {
		return from.seek(ctx, q, f.last())
	}
	return from, nil
}

// namesATXs reports whether the filter lists the ATXs, or their identities.
func (f *ATXFilter) namesATXs() bool { return f.IDs != nil || f.Nodes != nil }

// CountATXs returns the number of ATXs published in an epoch, or of all if it is nil.
func CountATXs(ctx context.Context, q store.Querier, publish *wire.EpochID) (int64, error) {
	if publish == nil {
		return store.Query[int64](ctx, q, statement("count_all_atxs")).One()
	}
	return store.Query[int64](ctx, q, statement("count_atxs"), publish).One()
}

// HighestATX returns the ATX with the greatest tick height, leaving out malicious identities;
// false if there is none.
func HighestATX(ctx context.Context, q store.Querier) (Listed, bool, error) {
	return store.Query[Listed](ctx, q, statement("highest_atx")).Find()
}

// ProofCursors caches the cursors of lists of malfeasance proofs; nil is no cache.
type ProofCursors = *pagecache.Cursors[struct{}, wire.NodeID]

// NewProofCursors returns an empty cache.
func NewProofCursors() ProofCursors { return pagecache.New[struct{}, wire.NodeID]() }

// ProofFilter filters malfeasance proofs. Nil fields match all.
type ProofFilter struct {
	// Nodes may have any length; an ID of a wrong length matches nothing.
	Nodes [][]byte
	// After is the last identity of the previous page; nil for the first page.
	After *wire.NodeID
}

// ListProofs lists malfeasance proofs by identity. With cursors it must run in a
// repeatable-read transaction.
func ListProofs(
	ctx context.Context, q store.Querier, f ProofFilter, cursors ProofCursors, limit, offset int64,
) ([]Evidence, error) {
	cacheable := f.After == nil && f.Nodes == nil
	if cursors == nil || !cacheable {
		return proofsFrom(ctx, q, f, limit, offset)
	}
	// As for ATXs, the last row is the version.
	last, err := store.Query[int64](ctx, q, statement("last_proof")).One()
	if err != nil {
		return nil, err
	}
	key := func(e *Evidence) wire.NodeID { return e.Node }
	return pagecache.Read(cursors, struct{}{}, last, offset, key,
		func(after *wire.NodeID, skip int64) ([]Evidence, error) {
			f.After = after
			return proofsFrom(ctx, q, f, limit, skip)
		})
}

func proofsFrom(ctx context.Context, q store.Querier, f ProofFilter, limit, offset int64) ([]Evidence, error) {
	return store.Query[Evidence](ctx, q, statement("list_proofs"), pgx.QueryExecModeCacheDescribe, f.Nodes, f.After,
		limit, offset).All()
}
