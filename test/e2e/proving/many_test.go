package proving

import (
	"encoding/binary"
	"log/slog"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// BenchmarkProofsOfAHundred initializes the PoST data of a hundred identities of the standalone
// network, then repeatedly proves all of it. An operation must take less than the cycle gap, 30 s.
func BenchmarkProofsOfAHundred(b *testing.B) {
	params := network.Standalone()
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(b, err)
	b.Cleanup(server.Stop)
	conn, err := bus.Connect(bus.Config{Service: contract.ActivationService, Server: server}, bus.Deps{})
	require.NoError(b, err)
	b.Cleanup(conn.Close)
	queue := workqueue.NewLocal()
	log := slog.New(slog.DiscardHandler)
	db := storetest.Open(b, storetest.URL(b, activation.Schema()), "activation")
	act, err := activation.New(activation.Config{Network: params, Seed: []byte("seed")}, activation.Deps{
		DB: db, Bus: conn, Log: log, Now: time.Now, Queue: queue,
	})
	require.NoError(b, err)
	harness.RunService(b, act)
	disks := []settings.Disk{{Path: b.TempDir()}}
	w, err := postworker.New(postworker.Config{
		Network: params, Disks: disks, MaxFileSize: 4 << 30,
		Proving: settings.Proving{Threads: max(1, runtime.GOMAXPROCS(0)*3/4)},
	}, postworker.Deps{
		Queue: queue, Log: log,
	})
	require.NoError(b, err)
	harness.RunService(b, w)

	all := func(kind contract.TaskKind, input protobuf.Message) time.Duration {
		began := time.Now()
		var tasks []int64
		for i := range 100 {
			tasks = append(tasks, addTask(b, db, kind, wire.NodeID{byte(i), 1}, input))
		}
		require.NoError(b, bus.Notify(conn, contract.Work(kind.String()), contract.None{}))
		for _, id := range tasks {
			resultOf(b, db, id)
		}
		return time.Since(began)
	}
	made := all(contract.PostInit, &contract.PostInitInput{Units: 1})
	for round := uint64(1); b.Loop(); round++ {
		var challenge wire.Hash32
		binary.LittleEndian.PutUint64(challenge[:], round)
		took := all(contract.PostProve, &contract.PostProveInput{Challenge: challenge})
		require.Less(b, took, params.Poet.CycleGap)
	}
	b.ReportMetric(made.Seconds(), "init-s")
}
