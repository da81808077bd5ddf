package db

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/blob"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	identities = 1500
	epochs     = 12
)

func hashOf(values ...uint32) [32]byte {
	var b []byte
	for _, v := range values {
		b = binary.BigEndian.AppendUint32(b, v)
	}
	return sha256.Sum256(b)
}

// history is a transaction that has stored an ATX for each identity and epoch. Its statistics are from the first
// half of the epochs, because a node stores millions of ATXs between two analyses of its tables.
type history struct {
	*testing.T
	tx pgx.Tx
}

func newEmptyHistory(t *testing.T) history {
	conn, err := store.Connect(t.Context(),
		storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), Part()}}))
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close(t.Context()) })
	tx, err := conn.Begin(t.Context())
	require.NoError(t, err)
	h := history{t, tx}
	h.exec("SET search_path = activation; SET random_page_cost = 1.1")
	return h
}

func newHistory(t *testing.T) history {
	h := newEmptyHistory(t)
	for epoch := range uint32(epochs) {
		if epoch == epochs/2 {
			h.exec("ANALYZE atxs, atx_blobs, atx_epochs")
		}
		atxs := make([]ATX, identities)
		for i := range atxs {
			atxs[i] = historic(uint32(i), epoch)
		}
		require.NoError(t, CopyATXsTx(t.Context(), h.tx, atxs))
	}
	return h
}

func historic(i, epoch uint32) ATX {
	row := &atx.Row{
		ID: hashOf(i, epoch), NodeID: hashOf(i), PublishEpoch: wire.EpochID(epoch),
		Coinbase: wire.Address{23: byte(i % 3)}, BaseHeight: uint64(epoch) * 10, Ticks: uint64(i % 3), Received: 1,
	}
	if i == 0 {
		row.Validity = atx.ValidityValid
	}
	post := atx.Post{NodeID: row.NodeID, Units: 4, Previous: hashOf(i, epoch-1)}
	if epoch == 0 {
		row.Commitment, post.Previous = &wire.ATXID{1}, wire.ATXID{}
	}
	return ATX{Seq: int64(epoch*identities + i + 1), Row: row, Blob: make([]byte, 960), Posts: []atx.Post{post}}
}

func (h history) exec(sql string) {
	_, err := h.tx.Exec(h.Context(), sql)
	require.NoError(h, err)
}

// visited returns how many rows and index entries of the ATXs' tables the transaction has read.
func (h history) visited() (n int64) {
	require.NoError(h, h.tx.QueryRow(h.Context(), `SELECT sum(pg_stat_get_xact_tuples_returned(oid))::bigint
		FROM pg_class WHERE relnamespace = 'activation'::regnamespace AND relname ~ '^atx(s|_blobs)'`).Scan(&n))
	return n
}

// reads requires that a query succeeds and reads at most a number of rows and index entries.
func (h history) reads(name string, most int64, query func() error) {
	h.Helper()
	before := h.visited()
	require.NoError(h, query(), name)
	if n := h.visited() - before; n > most {
		h.Errorf("%s read %d rows, expected at most %d", name, n, most)
	}
}

func (h history) loads(name string, most int64, queue func(l *Loader, found func())) {
	h.Helper()
	found := false
	h.reads(name, most, func() error {
		l := NewLoader()
		queue(l, func() { found = true })
		_, err := l.Run(h.Context(), h.tx)
		return err
	})
	require.True(h, found, name)
}

// No query's work grows with the size of an epoch or with the number of epochs.
func TestQueries_ReadFewRows(t *testing.T) {
	h := newHistory(t)
	for _, epoch := range []wire.EpochID{2, epochs - 1} {
		h.lookups(epoch)
		h.lists(epoch)
	}
	for _, epoch := range []wire.EpochID{2, epochs - 1} { // last, because loaders change the planner's settings
		h.validation(epoch)
	}
}

func TestCopyATXs_StoresATXInAbout1500Bytes(t *testing.T) {
	h := newHistory(t)
	var size int
	require.NoError(t, h.tx.QueryRow(t.Context(),
		"SELECT pg_total_relation_size('atxs') + pg_total_relation_size('atx_blobs')").Scan(&size))
	t.Log(size / (identities * epochs))
	require.Less(t, size/(identities*epochs), 1600)
}

func (h history) validation(epoch wire.EpochID) {
	nodes, ids := []wire.NodeID{hashOf(700)}, []wire.ATXID{hashOf(700, uint32(epoch))}
	at := []NodeEpoch{{nodes[0], epoch}}
	h.loads("atxs", 3, func(l *Loader, found func()) { l.ATXs(ids, func(*atx.Row) { found() }) })
	h.loads("blobs", 4, func(l *Loader, found func()) { l.Blobs(ids, func(wire.ATXID, []byte) { found() }) })
	h.loads("units", 3, func(l *Loader, found func()) { l.Units(ids, func(NodeATX, uint32) { found() }) })
	h.loads("known", 3, func(l *Loader, found func()) { l.Known(nodes, func(wire.NodeID) { found() }) })
	h.loads("signed", 3, func(l *Loader, found func()) { l.Signed(at, func(NodeEpoch, wire.ATXID) { found() }) })
	h.loads("posted", 3, func(l *Loader, found func()) { l.Posted(at, func(NodeEpoch, wire.ATXID) { found() }) })
	h.loads("last", 4, func(l *Loader, found func()) {
		l.Last(at, func(NodeEpoch, wire.EpochID, wire.ATXID) { found() })
	})
	h.loads("commitments", 3, func(l *Loader, found func()) {
		l.Commitments(nodes, func(wire.NodeID, wire.EpochID, wire.ATXID) { found() })
	})
	h.loads("candidates", 15, func(l *Loader, found func()) {
		l.Candidates(epoch, 10, false, func(c atx.Candidate, _ bool) {
			require.EqualValues(h, epoch*10+2, c.Height)
			found()
		})
	})
}

func TestCandidates_ValidOnesAreFoundWithoutReadingTheEpoch(t *testing.T) {
	h := newHistory(t)
	for _, epoch := range []wire.EpochID{2, epochs - 1} {
		h.loads("valid candidates", 5, func(l *Loader, found func()) {
			l.Candidates(epoch, 10, true, func(c atx.Candidate, _ bool) {
				require.EqualValues(t, hashOf(0, uint32(epoch)), c.ID)
				found()
			})
		})
	}
}

// An attacker can find a key that starts like a victim's, and a malicious identity can have any number of ATXs.
func TestATXsOf_DoesNotReadThoseOfSimilarIdentity(t *testing.T) {
	h := newHistory(t)
	flood := make([]ATX, 100)
	for i := range flood {
		flood[i] = historic(identities+uint32(i), epochs-1)
		flood[i].Row.NodeID = hashOf(700)
		flood[i].Row.NodeID[7]++
		flood[i].Posts[0].NodeID = flood[i].Row.NodeID
	}
	require.NoError(t, CopyATXsTx(t.Context(), h.tx, flood))
	h.validation(epochs - 1)
}

func (h history) lookups(epoch wire.EpochID) {
	ctx, node, id := h.Context(), hashOf(700), hashOf(700, uint32(epoch))
	failure := func(_ any, err error) error { return err }
	h.reads("details", 5, func() error { return failure(read.DetailsByID(ctx, h.tx, []wire.ATXID{id})) })
	h.reads("blobs", 10, func() error {
		return failure(read.ATXBlobs(ctx, h.tx, [][]byte{id[:]}, blob.Range{Length: 1}))
	})
	h.reads("recent", epochs, func() error { return failure(read.RecentATXs(ctx, h.tx, []wire.NodeID{node}, epoch)) })
	h.reads("honest", 15, func() error { return failure(read.HonestIDs(ctx, h.tx, epoch, id[:], 10)) })
	h.reads("highest", epochs+3, func() error {
		a, _, err := read.HighestATX(ctx, h.tx)
		require.EqualValues(h, (epochs-1)*10+2, a.BaseHeight+a.Ticks)
		return err
	})
	h.reads("epoch", identities+10, func() error {
		return read.EpochATXs(ctx, h.tx, epoch, 0, func([]read.Indexed) {})
	})
	h.reads("count", 0, func() error {
		n, err := read.CountATXs(ctx, h.tx, &epoch)
		require.EqualValues(h, identities, n)
		return err
	})
	h.reads("all pages for peers", identities+50, func() error {
		list, err := read.EpochIDs(ctx, h.tx, epoch)
		require.Equal(h, identities, list.Count)
		for _, err = range list.Pages(ctx, h.tx, 100) {
			require.NoError(h, err)
		}
		return err
	})
}

func (h history) lists(epoch wire.EpochID) {
	node, id := hashOf(700), hashOf(700, uint32(epoch))
	after := &read.Listed{PublishEpoch: epoch, ID: wire.ATXID{0x80}}
	for name, f := range map[string]read.ATXFilter{
		"all":                 {},
		"epoch":               {From: epoch, To: epoch},
		"next page":           {After: after},
		"ids":                 {IDs: [][]byte{id[:]}, From: epoch},
		"identities":          {Nodes: [][]byte{node[:], {1}}, From: epoch, To: math.MaxUint32},
		"coinbase":            {Coinbase: &wire.Address{23: 1}, From: epoch},
		"coinbase, next page": {Coinbase: &wire.Address{23: 1}, After: after},
	} {
		h.reads("list of "+name, 40, func() error {
			found, err := read.ListATXs(h.Context(), h.tx, f, read.NewCursors(), 10, 0)
			require.NotEmpty(h, found, name)
			return err
		})
	}
	h.reads("list at an offset", 140, func() error {
		found, err := read.ListATXs(h.Context(), h.tx, read.ATXFilter{To: epoch, After: after}, nil, 10, 100)
		require.Len(h, found, 10)
		return err
	})
}

// The index orders ATXs only by a prefix of their ids, which about 80 share in an epoch of mainnet.
func TestListATXs_OrdersIDsWithEqualPrefix(t *testing.T) {
	h := newEmptyHistory(t)
	const perEpoch, limit = 12, 3
	var atxs []ATX
	for i := range uint32(2 * perEpoch) {
		a := historic(i, 1+i/perEpoch)
		a.Row.ID[0], a.Row.ID[1], a.Row.Coinbase = 0, byte(i%3), wire.Address{}
		atxs = append(atxs, a)
	}
	require.NoError(t, CopyATXsTx(t.Context(), h.tx, atxs))
	ids := slicesx.Map(atxs, func(a *ATX) wire.ATXID { return a.Row.ID })
	for epoch := range slices.Chunk(ids, perEpoch) {
		slices.SortFunc(epoch, func(a, b wire.ATXID) int { return bytes.Compare(a[:], b[:]) })
	}
	page := func(ids []wire.ATXID, offset int64) []wire.ATXID {
		ids = ids[min(offset, int64(len(ids))):]
		return ids[:min(limit, len(ids))]
	}
	for passed := range perEpoch + 1 {
		var f read.ATXFilter
		var after []byte
		if passed > 0 {
			f.After, after = &read.Listed{PublishEpoch: 1, ID: ids[passed-1]}, ids[passed-1][:]
		}
		for _, f.Coinbase = range []*wire.Address{nil, {}} {
			for _, offset := range []int64{0, 1, 4, 5, perEpoch, 2*perEpoch - 1, math.MaxInt64} {
				found, err := read.ListATXs(t.Context(), h.tx, f, nil, limit, offset)
				require.NoError(t, err)
				require.Equal(t, page(ids[passed:], offset),
					slicesx.Map(found, func(a *read.Listed) wire.ATXID { return a.ID }), "%d+%d", passed, offset)
			}
		}
		honest, err := read.HonestIDs(t.Context(), h.tx, 1, after, limit)
		require.NoError(t, err)
		require.Equal(t, page(ids[passed:perEpoch], 0), append([]wire.ATXID{}, honest...))
	}
}
