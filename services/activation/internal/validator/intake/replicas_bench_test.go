package intake

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
	"github.com/smeshery/smeshery/test/signedhistory"
)

const (
	syncReplicas   = 4
	syncIdentities = 256
	// With syncEpochs, an eighth of the ATXs are first ones, about as in mainnet.
	syncEpochs = 8
)

// BenchmarkReplicas reports the serial part of a first sync: the CPU time of this process and of Postgres from the
// BEGIN to the COMMIT of the transactions that lock the feeds. Four replicas verify proofs that cost as much as those
// of mainnet, with RandomX's dataset, and store the ATXs in one Postgres with durable settings.
//
// The replicas take turns, so that all CPU time during a transaction is its own, on any number of cores. Each prepares
// a batch, and then each commits. So all replicas but the first find that the feeds have moved.
//
// The whole lacks the other services and the ballots, so the share in a node is smaller. A replica that receives 250
// of the 1,000 ATXs that gossip fetches together makes about four batches of them, with a mean size near 64.
func BenchmarkReplicas(b *testing.B) {
	params := signedhistory.WithMainnetProofs(network.Fastnet())
	params.Post.MinNumUnits = 1
	history := signedhistory.New(params, syncEpochs, syncIdentities)
	cores := runtime.GOMAXPROCS(0)
	pow, err := randomx.New(randomx.Config{Key: []byte(post.PowKey), Mode: randomx.Fast, VMs: cores, InitCores: cores})
	require.NoError(b, err)
	defer pow.Close()
	verifier, err := post.NewVerifier(atx.PostParams(&history.Params), pow, cores)
	require.NoError(b, err)
	pool := verifying.New(verifier, verifying.Config{Workers: cores, MinWorkers: 1})
	defer pool.Close()

	for _, size := range []int{16, 64} {
		b.Run(fmt.Sprint("batch=", size), func(b *testing.B) {
			var used syncCost
			for b.Loop() {
				c := newCluster(b, history, CPU{Verifier: verifier, Pool: pool}, &used)
				for publish := range wire.EpochID(syncEpochs) {
					c.syncEpoch(publish+1, size)
				}
			}
			used.report(b)
		})
	}
}

// syncCost has the CPU times of all work and of its serial part, and the time that has passed in the serial part.
type syncCost struct {
	whole, serialOwn, serialPostgres, serialWall time.Duration
}

func (c *syncCost) report(b *testing.B) {
	perATX := func(d time.Duration) float64 {
		return float64(d.Microseconds()) / float64(b.N*syncEpochs*syncIdentities)
	}
	b.ReportMetric(100*(c.serialOwn+c.serialPostgres).Seconds()/c.whole.Seconds(), "serial-%")
	b.ReportMetric(perATX(c.serialOwn), "serial-own-us/atx")
	b.ReportMetric(perATX(c.serialPostgres), "serial-pg-us/atx")
	b.ReportMetric(perATX(c.serialWall), "serial-wall-us/atx")
	b.ReportMetric(perATX(c.whole), "whole-us/atx")
	b.ReportMetric(0, "ns/op")
}

// cluster is a new Postgres with the replicas that sync a history into it.
type cluster struct {
	b        *testing.B
	history  *signedhistory.History
	replicas []*Intake
	// backends are the processes of Postgres. A replica that does one thing at a time uses only one.
	backends []int32
	used     *syncCost
}

func newCluster(b *testing.B, history *signedhistory.History, verifier PostVerifier, used *syncCost) *cluster {
	server := storetest.Server(b, b.TempDir(), nil)
	url := server.URL(server.Database())
	require.NoError(b, store.Migrate(b.Context(), url, schema))
	c := &cluster{b: b, history: history, used: used}
	genesis := history.Params.Genesis.ID()
	for range syncReplicas {
		database := storetest.Open(b, url, "activation")
		c.backends = append(c.backends, texts[int32](b, database, "SELECT pg_backend_pid()")...)
		c.replicas = append(c.replicas, New(database, Config{
			Rules:        &atx.Rules{Params: atx.ParamsOf(&history.Params), Verifier: signing.NewVerifier(genesis[:])},
			PostVerifier: verifier, Metrics: metrics.New(nil), IsLocal: func(wire.NodeID) bool { return false },
		}))
	}
	return c
}

// syncEpoch stores the ATXs of an epoch in batches of one size.
func (c *cluster) syncEpoch(publish wire.EpochID, size int) {
	const current = syncEpochs + 2
	items := c.fetch(publish)
	before := cpu(c.b) + backendsCPU(c.b, c.backends)
	for round := range slices.Chunk(items, syncReplicas*size) {
		var commits []func() []atx.Outcome
		for i, batch := range slices.Collect(slices.Chunk(round, size)) {
			commits = append(commits, prepare(c.b, c.replicas[i], batch, current))
		}
		for _, outcome := range c.commitInTurn(commits) {
			require.Equal(c.b, validation.Accept, outcome.Action, outcome.Err)
		}
	}
	c.used.whole += cpu(c.b) + backendsCPU(c.b, c.backends) - before
}

// commitInTurn runs the serial part.
func (c *cluster) commitInTurn(commits []func() []atx.Outcome) (outcomes []atx.Outcome) {
	postgres := backendsCPU(c.b, c.backends)
	own := cpu(c.b)
	began := time.Now()
	for _, commit := range commits {
		outcomes = append(outcomes, commit()...)
	}
	c.used.serialWall += time.Since(began)
	c.used.serialOwn += cpu(c.b) - own
	c.used.serialPostgres += backendsCPU(c.b, c.backends) - postgres
	return outcomes
}

// fetch returns the ATXs of an epoch, and stores their PoET proof.
func (c *cluster) fetch(publish wire.EpochID) (items []Item) {
	for _, id := range c.history.Published(publish) {
		hash := wire.Hash32(id)
		source := atx.Source{Sync: true, Expected: hash}
		items = append(items, Item{Blob: c.history.Object(hash), Source: source, Received: time.Now()})
	}
	in := c.replicas[0]
	first, err := atx.Decode(items[0].Blob, nil)
	require.NoError(c.b, err)
	ref := first.Dependencies(in.rules.Params.Golden).Poets[0]
	results, err := in.FetchedPoets(c.b.Context(), []PoetItem{{Ref: ref, Blob: c.history.Object(wire.Hash32(ref))}})
	require.NoError(c.b, err)
	require.NoError(c.b, results[0])
	return items
}
