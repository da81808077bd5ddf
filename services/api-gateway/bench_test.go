package apigateway_test

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	alpha "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// many is the number of rows of most tables.
	many = 1_000_000
	// manyLayers is the number of layers in a year, and also the number of malfeasance proofs.
	manyLayers = 100_000
)

// fill adds rows to the seed: accounts, each with a version; executed
// transactions, each of which touches one of 1,000,000 accounts, its principal, which is
// one of 10,000, and one in ten a busy account; rewards; pending transactions; ATXs;
// layers, some with two blocks; malfeasance proofs.
func fill(b *testing.B, g *gateway) {
	db := storetest.Open(b, g.URL, "state")
	exec := func(sql string, args ...any) {
		b.Helper()
		_, err := db.Exec(b.Context(), sql, args...)
		require.NoError(b, err)
	}
	busy := g.Seed.Address(b, g.Seed.Smesher.Coinbase)
	exec(`INSERT INTO accounts (address, layer, balance, next_nonce, state)
		SELECT '\x00000000'::bytea || substr(sha256(int4send(i)), 1, 20), 100 + i / 50, i, 0, ''
		FROM generate_series(1, $1) i`, many)
	exec(`INSERT INTO rewards (node_id, layer, coinbase, total_reward, layer_reward)
		SELECT sha256(int4send(i % 5000)), 100 + i / 50, '\x00000000'::bytea || substr(sha256(int4send(i % 1000)), 1,
		20), 9, 8
		FROM generate_series(1, $1) i`, many)
	exec(`INSERT INTO results (id, layer, block, header, result, addresses)
		SELECT sha256(int8send(i)), 100 + i / 50, t.block,
			'\x00000000'::bytea || substr(sha256(int4send(i % 10000)), 1, 20) || substr(t.header, 25), t.result,
			ARRAY['\x00000000'::bytea || substr(sha256(int4send(i)), 1, 20),
		'\x00000000'::bytea || substr(sha256(int4send(i % 10000)), 1, 20)]
				|| CASE WHEN i % 10 = 0 THEN ARRAY[$2::bytea] ELSE '{}' END
		FROM generate_series(1, $1) i, (SELECT * FROM results LIMIT 1) t`, many, busy[:])
	exec(`INSERT INTO transactions (id, raw, received, header, principal, nonce)
		SELECT sha256(int8send(i)), t.raw, i, a || substr(t.header, 25), a, i FROM generate_series(1, $1) i,
			LATERAL (SELECT '\x00000000'::bytea || substr(sha256(int4send(i % 10000)), 1, 20)) AS p (a),
			(SELECT * FROM transactions WHERE header IS NOT NULL LIMIT 1) t`, many+many/100)
	exec("INSERT INTO layers (layer, applied_block, state_root) SELECT 100 + i, decode(repeat('00', 20), "+
		"'hex'), CASE WHEN i > 0 THEN sha256('') END FROM generate_series(0, $1) i", manyLayers)
	exec(`INSERT INTO blocks (id, seq, layer, height, blob)
		SELECT substr(sha256(int8send(i)), 1, 20), 100 + i, 100 + i * 9 / 10, 0, '' FROM generate_series(1, $1) i`,
		manyLayers)
	atxs := storetest.Open(b, g.URL, "activation")
	_, err := atxs.Exec(b.Context(),
		`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count,
			sequence, vrf_nonce, effective_units, received, validity, version)
		SELECT 100 + i, sha256(int8send(i)), 5 + i % 50, sha256(int4send(i % 20000)),
		'\x00000000'::bytea || substr(sha256(int4send(i % 1000)), 1, 20),
			1, i % 50, 1, 0, 0, 4, 0, 0, 1
		FROM generate_series(1, $1) i`, many)
	require.NoError(b, err)
	_, err = atxs.Exec(b.Context(), `INSERT INTO malicious (seq, node_id, received, proof)
		SELECT 100 + i, sha256(int8send(i)), 0, t.proof FROM generate_series(1, $1) i, (SELECT proof
		FROM malicious LIMIT 1) t`, manyLayers)
	require.NoError(b, err)
	_, err = storetest.Open(b, g.URL, "consensus").Exec(b.Context(),
		`INSERT INTO layers (layer, processed, aggregated_hash)
		SELECT 100 + i, true, sha256(int8send(i)) FROM generate_series(0, $1) i`, manyLayers)
	require.NoError(b, err)
	require.Eventually(b, func() bool {
		var listed int
		require.NoError(b, db.QueryRow(b.Context(), "SELECT layer FROM listed").Scan(&listed))
		return listed == 100+manyLayers
	}, 10*time.Minute, 100*time.Millisecond)
	_, err = storetest.Open(b, g.URL, "").Exec(b.Context(), "VACUUM ANALYZE")
	require.NoError(b, err)
}

// account returns the address of an account of fill.
func account(g *gateway, i int) string {
	sum := sha256.Sum256(binary.BigEndian.AppendUint32(nil, uint32(i)))
	return address.Text(g.Seed.HRP, wire.Address(append(make([]byte, 4), sum[:20]...)))
}

// BenchmarkLists measures queries of large tables over gRPC, each time with other
// arguments, and reports the median and the 99th percentile. Use a number of calls, as
// -benchtime=1000x, to compare runs.
func BenchmarkLists(b *testing.B) {
	g := start(b)
	fill(b, g)
	for _, all := range []map[string]func(i int) error{
		g.accountQueries(b), g.transactionQueries(b), g.otherQueries(b),
	} {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			b.Run(name, func(b *testing.B) { measure(b, all[name]) })
		}
	}
}

func measure(b *testing.B, call func(i int) error) {
	var took []time.Duration
	for i := 0; b.Loop(); i++ {
		at := time.Now()
		if err := call(i * 7919); err != nil {
			b.Fatal(err)
		}
		took = append(took, time.Since(at))
	}
	slices.Sort(took)
	for name, d := range map[string]time.Duration{"p50-ms": took[len(took)/2], "p99-ms": took[len(took)*99/100]} {
		b.ReportMetric(float64(d.Microseconds())/1000, name)
	}
	b.ReportMetric(0, "ns/op")
}

// ask returns a function that calls a method with the request for a number.
func ask[In, Out any](
	b *testing.B, call func(context.Context, *In, ...grpc.CallOption) (*Out, error), request func(i int) *In,
) func(int) error {
	return func(i int) error {
		_, err := call(b.Context(), request(i))
		return err
	}
}

func (g *gateway) accountQueries(b *testing.B) map[string]func(int) error {
	list, global := alpha.NewAccountServiceClient(g.conn).List, v1.NewGlobalStateServiceClient(g.conn)
	offset := uint64(0)
	return map[string]func(int) error{
		"accounts/first": ask(b, list, func(int) *alpha.AccountRequest { return &alpha.AccountRequest{Limit: 100} }),
		"accounts/one": ask(b, list, func(i int) *alpha.AccountRequest {
			return &alpha.AccountRequest{Limit: 1, Addresses: []string{account(g, i%many)}}
		}),
		"accounts/next": ask(b, list, func(int) *alpha.AccountRequest {
			offset += 100
			return &alpha.AccountRequest{Limit: 100, Offset: 20_000 + offset%900_000}
		}),
		"accounts/anywhere": ask(b, list, func(i int) *alpha.AccountRequest {
			return &alpha.AccountRequest{Limit: 100, Offset: uint64(i % 40_000)}
		}),
		"accounts/v1": ask(b, global.Account, func(i int) *v1.AccountRequest {
			return &v1.AccountRequest{AccountId: &v1.AccountId{Address: account(g, i%many)}}
		}),
		"accounts/v1/data": ask(b, global.AccountDataQuery, func(i int) *v1.AccountDataQueryRequest {
			return &v1.AccountDataQueryRequest{MaxResults: 100, Filter: &v1.AccountDataFilter{
				AccountId: &v1.AccountId{Address: account(g, i%1000)}, AccountDataFlags: 6,
			}}
		}),
	}
}

func (g *gateway) transactionQueries(b *testing.B) map[string]func(int) error {
	list, offset := alpha.NewTransactionServiceClient(g.conn).List, uint64(0)
	full := func(change func(r *alpha.TransactionRequest, i int)) func(int) error {
		return ask(b, list, func(i int) *alpha.TransactionRequest {
			r := &alpha.TransactionRequest{Limit: 100, IncludeState: true, IncludeResult: true}
			change(r, i)
			return r
		})
	}
	of := func(below int, order alpha.SortOrder) func(int) error {
		return full(func(r *alpha.TransactionRequest, i int) {
			principal := account(g, i%below)
			r.Address, r.SortOrder = &principal, order
		})
	}
	id := func(i int) []byte {
		sum := sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i%many+1)))
		return sum[:]
	}
	return map[string]func(int) error{
		"transactions/first": full(func(*alpha.TransactionRequest, int) {}),
		"transactions/last":  full(func(r *alpha.TransactionRequest, _ int) { r.SortOrder = alpha.SortOrder_DESC }),
		"transactions/next": full(func(r *alpha.TransactionRequest, _ int) {
			offset += 100
			r.Offset = 20_000 + offset%900_000
		}),
		"transactions/anywhere": full(func(r *alpha.TransactionRequest, i int) { r.Offset = uint64(i % 40_000) }),
		"transactions/one":      full(func(r *alpha.TransactionRequest, i int) { r.Txid = [][]byte{id(i)} }),
		"transactions/layers": full(func(r *alpha.TransactionRequest, i int) {
			from := uint32(100 + i%(many/50))
			to := from + 1
			r.StartLayer, r.EndLayer = &from, &to
		}),
		"transactions/of/many":      of(many, alpha.SortOrder_ASC),
		"transactions/of/some":      of(10_000, alpha.SortOrder_ASC),
		"transactions/of/some/last": of(10_000, alpha.SortOrder_DESC),
		"transactions/of/busy": full(func(r *alpha.TransactionRequest, i int) {
			r.Address, r.SortOrder, r.Offset = &g.Seed.Smesher.Coinbase, alpha.SortOrder(i%2), uint64(i%100)
		}),
		"transactions/v1/state": ask(b, v1.NewTransactionServiceClient(g.conn).TransactionsState,
			func(i int) *v1.TransactionsStateRequest {
				return &v1.TransactionsStateRequest{
					TransactionId: []*v1.TransactionId{{Id: id(i)}}, IncludeTransactions: true,
				}
			}),
		"transactions/v1/mesh": ask(b, v1.NewMeshServiceClient(g.conn).AccountMeshDataQuery,
			func(i int) *v1.AccountMeshDataQueryRequest {
				return &v1.AccountMeshDataQueryRequest{MaxResults: 100, Filter: &v1.AccountMeshDataFilter{
					AccountId: &v1.AccountId{Address: account(g, i%10_000)}, AccountMeshDataFlags: 1,
				}}
			}),
	}
}

func (g *gateway) otherQueries(b *testing.B) map[string]func(int) error {
	rewards, activations := alpha.NewRewardServiceClient(g.conn).List, alpha.NewActivationServiceClient(g.conn)
	identity := func(i int) []byte {
		sum := sha256.Sum256(binary.BigEndian.AppendUint32(nil, uint32(i%5000)))
		return sum[:]
	}
	meshLayers, proofs := alpha.NewLayerServiceClient(g.conn).List, alpha.NewMalfeasanceServiceClient(g.conn).List
	offset, layer, proof := uint64(0), uint64(0), uint64(0)
	return map[string]func(int) error{
		"layers/next": ask(b, meshLayers, func(int) *alpha.LayerRequest {
			layer += 100
			return &alpha.LayerRequest{Limit: 100, Offset: 20_000 + layer%80_000}
		}),
		"malfeasance/next": ask(b, proofs, func(int) *alpha.MalfeasanceRequest {
			proof += 100
			return &alpha.MalfeasanceRequest{Limit: 100, Offset: 20_000 + proof%80_000}
		}),
		"rewards/anywhere": ask(b, rewards, func(i int) *alpha.RewardRequest {
			return &alpha.RewardRequest{Limit: 100, Offset: uint64(i % 40_000), SortOrder: alpha.SortOrder(i % 2)}
		}),
		"rewards/coinbase": ask(b, rewards, func(i int) *alpha.RewardRequest {
			return &alpha.RewardRequest{
				Limit: 100, FilterBy: &alpha.RewardRequest_Coinbase{Coinbase: account(g, i%1000)},
			}
		}),
		"rewards/smesher": ask(b, rewards, func(i int) *alpha.RewardRequest {
			return &alpha.RewardRequest{Limit: 100, FilterBy: &alpha.RewardRequest_Smesher{Smesher: identity(i)}}
		}),
		"activations/next": ask(b, activations.List, func(int) *alpha.ActivationRequest {
			offset += 100
			return &alpha.ActivationRequest{Limit: 100, Offset: 20_000 + offset%900_000}
		}),
		"activations/epoch": ask(b, activations.List, func(i int) *alpha.ActivationRequest {
			return &alpha.ActivationRequest{Limit: 100, StartEpoch: uint32(5 + i%50), EndEpoch: uint32(5 + i%50)}
		}),
		"activations/smesher": ask(b, activations.List, func(i int) *alpha.ActivationRequest {
			return &alpha.ActivationRequest{Limit: 100, SmesherId: [][]byte{identity(i)}}
		}),
		"activations/coinbase": ask(b, activations.List, func(i int) *alpha.ActivationRequest {
			return &alpha.ActivationRequest{Limit: 100, Coinbase: account(g, i%1000)}
		}),
		"activations/highest": ask(b, activations.Highest, func(int) *alpha.HighestRequest {
			return &alpha.HighestRequest{}
		}),
		"activations/count": ask(b, activations.ActivationsCount, func(i int) *alpha.ActivationsCountRequest {
			epoch := uint32(5 + i%50)
			return &alpha.ActivationsCountRequest{Epoch: &epoch}
		}),
	}
}
