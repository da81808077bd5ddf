package fetchstore_test

import (
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"io"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetchstore"
)

var benchATXs = flag.Int("list-atxs", 200_000, "`number` of ATXs in the list of BenchmarkEpochList")

// Each inserts the rows with the numbers from $1 to $2, whose ids are in another order. Odd rows are not listed.
const (
	insertATXs = `INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count,
		sequence, vrf_nonce, effective_units, received, validity, version)
		SELECT i, sha256(int8send(i)), 1 + i % 2, sha256(''), substring(sha256('') FOR 24), 0, 0, 0, 0, 0, 0, 0, 0, 1
		FROM generate_series($1::bigint, $2::bigint) AS i`
	insertMalicious = `INSERT INTO malicious (seq, node_id, received, proof)
		SELECT i, sha256(int8send(i)), 0, CASE WHEN i % 2 = 0 THEN 'proof'::bytea ELSE '' END
		FROM generate_series($1::bigint, $2::bigint) AS i`
)

func open(t testing.TB) (s *fetchstore.Store, exec func(sql string, args ...any)) {
	url := storetest.URL(t, seedtest.Schemas()...)
	db := storetest.Open(t, url, "activation")
	return fetchstore.New(seedtest.Reader(t, url)), func(sql string, args ...any) {
		_, err := db.Exec(t.Context(), sql, args...)
		require.NoError(t, err)
	}
}

// A list is never whole in memory. Rows that are added while a peer receives it displace none of the others.
func TestLists_AreReadInPieces(t *testing.T) {
	const rows = 2*fetch.IDsAtOnce + 10
	s, exec := open(t)
	r := s.With(t.Context())
	for insert, read := range map[string]func() (fetch.IDs, error){
		insertATXs: func() (fetch.IDs, error) { return r.EpochATXs(1) }, insertMalicious: r.MaliciousIDs,
	} {
		collect := func(list fetch.IDs) (all []wire.Hash32) {
			for piece, err := range list.Pieces {
				require.NoError(t, err)
				require.LessOrEqual(t, len(piece), fetch.IDsAtOnce)
				all = append(all, piece...)
			}
			return all
		}
		exec(insert, 1, rows)
		list, err := read()
		require.NoError(t, err)
		before := collect(list)
		require.Len(t, before, rows/2)
		for i, id := range before {
			require.Equal(t, wire.Hash32(sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(2*i+2)))), id)
		}
		exec(insert, rows+1, rows+100)
		require.Equal(t, before, collect(list))
		list, err = read()
		require.NoError(t, err)
		require.Equal(t, rows/2+50, list.Count, "a new request gets the new rows at once")
	}
}

// stalled is a peer that stops reading after the first piece of a list.
type stalled struct{ waiting, leave chan struct{} }

func (s stalled) Write(p []byte) (int, error) {
	if len(p) < 32 {
		return len(p), nil
	}
	s.waiting <- struct{}{}
	<-s.leave
	return 0, io.ErrClosedPipe
}

// BenchmarkEpochList serves a list, and reports the memory of 46 responses that peers do not read.
func BenchmarkEpochList(b *testing.B) {
	s, exec := open(b)
	exec(insertATXs, 1, 2**benchATXs)
	exec("VACUUM ANALYZE atxs")
	serve := func(w io.Writer) error {
		server := fetch.Server{Store: s.With(b.Context()), Streaming: true}
		_, err := server.Serve(w, fetch.EpochInfo, codec.MustEncode(new(wire.EpochID(1))))
		return err
	}
	b.SetBytes(32 * int64(*benchATXs))
	for b.Loop() {
		require.NoError(b, serve(io.Discard))
	}
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / 1e6
	}
	before, peer := heap(), stalled{make(chan struct{}), make(chan struct{})}
	defer close(peer.leave)
	for range 46 {
		go serve(peer)
		<-peer.waiting
	}
	b.ReportMetric(heap()-before, "stalled-MB")
}
