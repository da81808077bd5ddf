package importer_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/activation/activationtest"
	postworker "github.com/smeshery/smeshery/services/post-worker"
)

// easyPow finds every proof of work valid.
type easyPow struct{}

func (easyPow) Hash([]byte) ([32]byte, error)                       { return [32]byte{}, nil }
func (easyPow) Solve(context.Context, post.PowTask) (uint64, error) { return 7, nil }

// farm is a running activation with a storage worker. Its clock moves only when the test sets it.
type farm struct {
	t      *testing.T
	params network.Params
	times  atx.Calendar
	clock  *clocktest.Manual
	db     *store.DB
	server *bus.Server
	api    *bus.Conn
	keys   string
	id     wire.NodeID
}

func (f *farm) connect(service string) *bus.Conn {
	conn, err := bus.Connect(bus.Config{Service: service, Server: f.server, Timeout: time.Minute}, bus.Deps{})
	require.NoError(f.t, err)
	f.t.Cleanup(conn.Close)
	return conn
}

func (f *farm) run(run func(context.Context) error, ready func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()
	f.t.Cleanup(func() { cancel(); require.NoError(f.t, <-ended) })
	require.Eventually(f.t, func() bool { return ready() == nil }, time.Minute, 5*time.Millisecond)
}

func (f *farm) start(poet string, disks []settings.Disk) {
	t, log := f.t, slog.New(slog.DiscardHandler)
	f.db, f.keys = storetest.Open(t, storetest.URL(t, activation.Schema()), "activation"), t.TempDir()
	var err error
	f.server, err = bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(f.server.Stop)
	f.api = f.connect(contract.APIService)
	queue := workqueue.NewLocal()
	node, err := activation.New(activation.Config{
		Network: f.params, Identities: f.keys, Seed: []byte("seed"), Schedules: schedule.Only(&f.params, poet),
		Activation: settings.Activation{InitKeys: keyfile.Patterns{keyfile.LocalName}}, Units: 2,
		Process: lease.Process{Replica: "one", LeaseTTL: time.Minute},
	}, activation.Deps{
		DB: f.db, Bus: f.connect(contract.ActivationService), Log: log, Now: f.clock.Now, Timer: f.clock.Timer,
		Pow: easyPow{}, Queue: queue,
	})
	require.NoError(t, err)
	f.run(node.Run, node.Ready)
	worker, err := postworker.New(postworker.Config{
		Network: f.params, Place: "rack", Disks: disks, Proving: settings.Proving{Threads: 1, Nonces: 32},
		MaxFileSize: 4 << 30, Normal: true, Storage: settings.Storage{AllowSystemDisk: true},
		Scan: 50 * time.Millisecond, Retry: 50 * time.Millisecond,
	}, postworker.Deps{Queue: queue, Log: log, Pow: easyPow{}})
	require.NoError(t, err)
	f.run(worker.Run, worker.Ready)
}

func ask[Req, Rep any](f *farm, conn *bus.Conn, e contract.Endpoint[Req, Rep], r Req) Rep {
	f.t.Helper()
	reply, err := bus.Request(f.t.Context(), conn, e, r)
	require.NoError(f.t, err)
	return reply
}

// sync sends what the network has of the identity's history.
func (f *farm) sync(plan *importer.Plan) {
	_, err := plan.CopyMissing(f.t.Context(), func(wire.ATXID) bool { return false })
	require.NoError(f.t, err)
	gossip, chain := f.connect(contract.GossipService), plan.Identities[0].Records.Chain
	send := func(kind wire.Hint, hash wire.Hash32, body []byte) {
		result := ask(f, gossip, contract.SyncIn(kind), contract.FetchedObject{Peer: "peer", Hash: hash, Body: body})
		require.Equal(f.t, validation.Accept, result.Action, result.Detail)
	}
	for _, p := range chain.PoetProofs {
		send(wire.HintPoet, wire.Hash32(p.Ref), p.Proof)
	}
	for _, a := range chain.ATXs {
		send(wire.HintATX, wire.Hash32(a.ID), a.Blob)
	}
}

// transfer does what the operator does with a Secret that has the ticket, and lets the identity listen.
func (f *farm) transfer(p *importer.Packed) contract.IdentityOptions {
	coinbase, err := address.Parse(f.params.HRP, p.Coinbase)
	require.NoError(f.t, err)
	r := contract.ImportKeyRequest{
		NamedIdentity: contract.NamedIdentity{Node: f.id, Name: p.Name + ".key"},
		Options:       contract.IdentityOptions{Units: p.Units, Coinbase: &coinbase, Schedule: p.Schedule},
	}
	secret := keyfile.SecretIn(f.keys)
	require.NoError(f.t, secret.Create())
	ticket := ask(f, f.api, contract.ImportKey("one"), r).Ticket
	sealed, err := secret.Seal(p.Key, keyfile.Statement{Ticket: ticket, Records: p.Records})
	require.NoError(f.t, err)
	r.KeyTransfer = &contract.KeyTransfer{Ticket: ticket, Key: sealed, Records: p.Records}
	require.True(f.t, ask(f, f.api, contract.ImportKey("one"), r).Imported)
	for _, pause := range []time.Duration{0, 2 * f.params.LayerDuration} {
		f.clock.Set(f.clock.Now().Add(pause))
		// This checks the records.
		ask(f, f.api, contract.AddIdentities("one"), contract.AddIdentitiesRequest{Names: []string{r.Name}})
	}
	return r.Options
}

// await waits for a row of the identity.
func (f *farm) await(from string, args ...any) {
	f.t.Helper()
	found := func() bool {
		var n int
		err := f.db.QueryRow(f.t.Context(), "SELECT count(*) FROM "+from, append([]any{f.id[:]}, args...)...).Scan(&n)
		return err == nil && n > 0
	}
	if !assert.Eventually(f.t, found, time.Minute, 10*time.Millisecond, from) {
		var state string
		err := f.db.QueryRow(f.t.Context(), `SELECT concat_ws(' ', (SELECT json_agg(s) FROM steps s),
			(SELECT json_agg(d) FROM post_data d), (SELECT json_agg((kind, state, error)) FROM tasks))`).Scan(&state)
		f.t.Fatal(state, err)
	}
}

// published returns the ATX of an epoch, and then has the identity register for the next one.
func (f *farm) published(epoch wire.EpochID) (_ *wire.ActivationTxV1, effective uint32) {
	f.t.Helper()
	f.clock.Set(f.times.RoundEnds(epoch).Add(2 * time.Second))
	f.await("steps WHERE node_id = $1 AND step = 'waiting_for_window' AND publish_epoch = $2", epoch+1)
	var blob []byte
	require.NoError(f.t, f.db.QueryRow(f.t.Context(), `SELECT blob, effective_units FROM atxs JOIN atx_blobs USING (seq)
		WHERE node_id = $1 AND publish_epoch = $2`, f.id[:], epoch).Scan(&blob, &effective))
	m, err := atx.Decode(blob, f.params.ATXVersions)
	require.NoError(f.t, err)
	f.clock.Set(f.times.WindowOpens(epoch + 1))
	f.await("steps WHERE node_id = $1 AND step = 'waiting_for_poet' AND publish_epoch = $2", epoch+1)
	return m.V1, effective
}

// drain returns the place of the data after it has left its disk. Lost labels need the confirmation to compute them.
func (f *farm) drain(isLost bool) (place string) {
	var disk string
	const selectDisk = "SELECT name, disks.place FROM disks JOIN post_data ON disk = name WHERE node_id = $1"
	require.NoError(f.t, f.db.QueryRow(f.t.Context(), selectDisk, f.id[:]).Scan(&disk, &place))
	request := contract.DrainRequest{Disks: []string{disk}, KeepDevice: true}
	if isLost {
		request.MayCompute = []wire.NodeID{f.id}
	}
	ask(f, f.api, contract.DrainDisk(), request)
	f.await("post_data WHERE node_id = $1 AND disk <> $2 AND complete", disk)
	require.NoError(f.t, f.db.QueryRow(f.t.Context(), selectDisk, f.id[:]).Scan(&disk, &place))
	return contract.ParsePlace(place).Disk
}

// The real node was killed in layer 126, registered with its PoET. Its identity publishes in each following epoch,
// while it moves in, grows, leaves a disk, loses the next one, and shrinks.
func TestFarm_LosesNoEpoch(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	const cases = "../../testdata/go-spacemesh"
	cfg, _, err := config.Resolve(config.Input{Path: cases + "/config.json"})
	require.NoError(t, err)
	f, old := &farm{t: t}, t.TempDir()
	f.params, err = cfg.Params()
	require.NoError(t, err)
	f.times = atx.CalendarOf(&f.params)
	f.clock = clocktest.At(f.times.WindowOpens(32))
	server := activationtest.StartPoET(t, f.clock, &f.params)
	historytest.RealNode(t, cases, old)
	historytest.Exec(t, filepath.Join(old, gospacemesh.LocalFile),
		"UPDATE poet_registration SET address = '"+server.URL+"'")

	killed, data := f.times.RoundStart(32).Add(time.Second), filepath.Join(old, "post")
	plan, err := importer.Read(t.Context(), importer.Options{Dir: old, Network: f.params, Now: killed})
	require.NoError(t, err)
	i := plan.Identities[0]
	f.id = i.Key.NodeID()
	require.NoError(t, server.Register(poet.Registration{
		NodeID: f.id, Challenge: poet.Node(i.Records.Progress.Registrations[0].Challenge),
	}, poet.Credentials{}))
	f.clock.Set(killed)
	packed, err := i.Pack(&importer.OldSettings{Network: &f.params, Schedules: cfg.Schedules()})
	require.NoError(t, err)
	require.Less(t, len(packed.Records), 8<<10)
	labels, err := os.Stat(filepath.Join(data, "postdata_0.bin"))
	require.NoError(t, err)

	b, c := t.TempDir(), t.TempDir()
	f.start(server.URL, []settings.Disk{{Path: data}, {Path: b}, {Path: c}})
	f.sync(plan)
	options := f.transfer(&packed)
	a, _ := f.published(32)
	require.Equal(t, i.Last.ID, a.PrevATXID)
	require.Equal(t, i.Last.Coinbase, a.Coinbase)
	after, err := os.Stat(filepath.Join(data, "postdata_0.bin"))
	require.NoError(t, err)
	require.True(t, os.SameFile(labels, after) && labels.ModTime().Equal(after.ModTime()), "the labels were only read")

	resize := func(units uint32, shrink bool) {
		options.Units, options.Shrink = units, shrink
		ask(f, f.api, contract.ConfigureIdentity("one"),
			contract.ConfigureIdentityRequest{Node: f.id, Options: options})
		// If a scan of the disk reports the new size before the task does, the scheduler cancels the task.
		f.await("post_data JOIN tasks USING (node_id) WHERE node_id = $1 AND post_data.units = $2 AND "+
			"complete AND tasks.units = $2 AND state IN ('completed', 'cancelled')", units)
	}
	resize(4, false)
	second := f.drain(false)
	a, effective := f.published(33)
	require.Equal(t, []uint32{4, 2}, []uint32{a.NumUnits, effective})

	require.NoError(t, os.RemoveAll(data))
	f.await("post_data, disks WHERE node_id = $1 AND disks.place = $2 AND status->>'error' <> ''", "rack:"+data)
	require.NoError(t, os.Rename(second, second+".dead"))
	f.await("post_data WHERE node_id = $1 AND unavailable_reason <> ''")
	require.NotEqual(t, second, f.drain(true))
	a, effective = f.published(34)
	require.Equal(t, []uint32{4, 4}, []uint32{a.NumUnits, effective})

	resize(3, true)
	a, effective = f.published(35)
	require.Equal(t, []uint32{3, 3}, []uint32{a.NumUnits, effective})
}
