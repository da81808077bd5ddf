package bus_test

import (
	"context"
	"encoding/binary"
	"sync/atomic"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/validation"
)

// BenchmarkStoreFromGossip measures requests with objects of 1 KiB, which are stored in batches
// by a server with production settings.
func BenchmarkStoreFromGossip(b *testing.B) {
	objects := store.Schema{Name: "activation", Parts: []store.Part{{
		Name: "activation",
		Files: fstest.MapFS{"0001_init.up.sql": {Data: []byte(
			"CREATE TABLE object (id bytea PRIMARY KEY, body bytea NOT NULL)")}},
	}}}
	pg := storetest.Server(b, b.TempDir(), nil)
	require.NoError(b, store.Migrate(b.Context(), pg.URL(pg.Database()), objects))
	db := storetest.Open(b, pg.URL(pg.Database()), "activation")
	s := server(b)
	owner, gossip := connect(b, s, contract.ActivationService), connect(b, s, contract.GossipService)
	_, err := bus.ServeBatch(b.Context(), owner, contract.GossipIn(contract.TopicATX), bus.Queue{
		Length: 4096, Workers: 2,
	},
		func(ctx context.Context, calls []*bus.Call[contract.PeerMessage, validation.Result]) {
			_, err := db.Exec(ctx,
				"INSERT INTO object SELECT * FROM unnest($1::bytea[], $2::bytea[]) ON CONFLICT DO NOTHING",
				slicesx.Map(calls, func(c **bus.Call[contract.PeerMessage, validation.Result]) []byte {
					return (*c).Request.Body[:8]
				}),
				slicesx.Map(calls, func(c **bus.Call[contract.PeerMessage, validation.Result]) []byte {
					return (*c).Request.Body
				}))
			for _, call := range calls {
				if err != nil {
					call.Fail(err)
				} else {
					call.Reply(validation.Result{Action: validation.Accept})
				}
			}
		})
	require.NoError(b, err)
	var n atomic.Uint64
	b.SetParallelism(512)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			body := make([]byte, 1024)
			binary.BigEndian.PutUint64(body, n.Add(1))
			if _, err := bus.Request(b.Context(), gossip, contract.GossipIn(contract.TopicATX),
				contract.PeerMessage{Body: body}); err != nil {
				b.Error(err)
			}
		}
	})
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "objects/s")
}
