package workerlistener

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workerport"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
)

var quiet = slog.New(slog.DiscardHandler)

// cluster has what the replicas of a node share.
type cluster struct {
	t      *testing.T
	db     *store.DB
	nats   *bus.Server
	secret keyfile.TransferSecret
}

func newCluster(t *testing.T) *cluster {
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	secret := keyfile.TransferSecret(filepath.Join(t.TempDir(), "secret"))
	require.NoError(t, secret.Create())
	database := storetest.DB(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}})
	return &cluster{t: t, db: database, nats: server, secret: secret}
}

type replica struct {
	*Listener
	isCutOff *atomic.Bool
	stop     func()
}

// start runs a replica that has its list in dir.
func (c *cluster) start(dir string) replica {
	conn, err := bus.Connect(bus.Config{Service: contract.ActivationService, Server: c.nats}, bus.Deps{})
	require.NoError(c.t, err)
	c.t.Cleanup(conn.Close)
	cfg := &config.Config{WorkerListener: config.WorkerListener{Address: "127.0.0.1:0", Dir: dir}}
	cfg.TransferSecret = c.secret
	verifier, err := post.NewVerifier(atx.PostParams(new(network.Fastnet())), powtest.Shared, 1)
	require.NoError(c.t, err)
	queue := storage.New(c.db, conn, verifier, storage.Config{}, quiet, nil)
	isCutOff := new(atomic.Bool)
	listener := New(cfg, Deps{
		DB: c.db, Bus: conn, Queue: queue, Notify: queue.Notify, IsCutOff: isCutOff.Load, Log: quiet,
	})
	require.NoError(c.t, listener.Open(c.t.Context()))
	running, ctx := actor.NewGroup(c.t.Context())
	running.Go(func() error { return listener.Run(ctx) })
	c.t.Cleanup(running.Stop)
	return replica{Listener: listener, isCutOff: isCutOff, stop: running.Stop}
}

func (c *cluster) invite(at replica, name string) enrollment.Token {
	return c.inviteAs(at, name, contract.StorageRole)
}

func (c *cluster) inviteAs(at replica, name, role string) enrollment.Token {
	invitation, err := at.Invite(c.t.Context(), contract.InviteRequest{Name: name, Role: role})
	require.NoError(c.t, err)
	token, err := enrollment.ParseToken(invitation.Token)
	require.NoError(c.t, err)
	return token
}

// join returns the data directory of the new worker.
func (c *cluster) join(at replica, token enrollment.Token) (dir string, _ error) {
	dir = c.t.TempDir()
	_, err := workerport.Join(c.t.Context(), at.address(), token, contract.StorageRole, dir)
	return dir, err
}

func (c *cluster) connect(to replica, workerDir string) *workerport.Client {
	client := workerport.NewClient(to.address(), workerDir)
	c.t.Cleanup(client.Close)
	return client
}

func (c *cluster) requireAdmits(at replica, workerDir string) {
	_, err := c.connect(at, workerDir).Settings(c.t.Context())
	require.NoError(c.t, err)
}

func (c *cluster) requireRefuses(at replica, workerDir string) {
	_, err := c.connect(at, workerDir).Settings(c.t.Context())
	require.ErrorContains(c.t, err, enrollment.ErrRevoked.Error())
}

func TestReplicas_AdmitAWorkerThatJoinedAnyOfThem(t *testing.T) {
	c := newCluster(t)
	first, second := c.start(t.TempDir()), c.start(t.TempDir())
	token := c.invite(first, "rack")
	worker, err := c.join(second, token)
	require.NoError(t, err)
	c.requireAdmits(first, worker)
	c.requireAdmits(c.start(t.TempDir()), worker)

	_, err = c.join(first, token)
	require.ErrorContains(t, err, enrollment.ErrSpent.Error())
}

func TestInvite_DryRunIsRefusedLikeTheRequestAndChangesNothing(t *testing.T) {
	c := newCluster(t)
	at := c.start(t.TempDir())
	require.NoError(t, at.Revoke(t.Context(), "stolen"))
	for name, want := range map[string]bus.Code{"stolen": bus.Conflict, "not/a name": bus.BadRequest} {
		_, err := at.Invite(t.Context(), contract.InviteRequest{Name: name, Role: contract.StorageRole, DryRun: true})
		require.ErrorIs(t, err, want, name)
	}

	token := c.invite(at, "rack")
	reply, err := at.Invite(t.Context(), contract.InviteRequest{Name: "rack", Role: contract.StorageRole, DryRun: true})
	require.NoError(t, err)
	require.Zero(t, reply)
	_, err = c.join(at, token)
	require.NoError(t, err)
}

func TestReplicas_RevocationCutsTheConnectionToAnother(t *testing.T) {
	c := newCluster(t)
	first, second := c.start(t.TempDir()), c.start(t.TempDir())
	worker, err := c.join(second, c.invite(second, "rack"))
	require.NoError(t, err)

	revoke := func(contract.WorkerNotice) { require.NoError(t, first.Revoke(t.Context(), "rack")) }
	require.Error(t, c.connect(second, worker).Follow(t.Context(), contract.Worker{}, revoke))
	c.requireRefuses(second, worker)
}

func TestReplicas_OldListAdmitsNoRevokedWorker(t *testing.T) {
	c := newCluster(t)
	oldList := t.TempDir()
	first, second := c.start(t.TempDir()), c.start(oldList)
	worker, err := c.join(second, c.invite(second, "rack"))
	require.NoError(t, err)
	second.stop()

	require.NoError(t, first.Revoke(t.Context(), "rack"))
	c.requireRefuses(c.start(oldList), worker)
	c.requireRefuses(first, worker)
}

func TestReplicas_LostDatabaseLocksOutNoWorker(t *testing.T) {
	c := newCluster(t)
	list := t.TempDir()
	first := c.start(list)
	worker, err := c.join(first, c.invite(first, "rack"))
	require.NoError(t, err)
	first.stop()

	_, err = c.db.Exec(t.Context(), "DELETE FROM enrollments")
	require.NoError(t, err)
	c.requireAdmits(c.start(list), worker)
	c.requireAdmits(c.start(t.TempDir()), worker)
}

func TestReplicas_OutdatedListServesNoWorker(t *testing.T) {
	c := newCluster(t)
	first := c.start(t.TempDir())
	worker, err := c.join(first, c.invite(first, "rack"))
	require.NoError(t, err)
	c.db.Close()
	require.Error(t, first.sync(t.Context()))

	first.merged.Store(new(time.Now().Add(-time.Minute)))
	_, err = c.connect(first, worker).Report(t.Context(), contract.Worker{}, contract.ReportRequest{})
	require.ErrorContains(t, err, errListOutdated.Error())
}

// connectAs returns the client of a new worker of the server "rack".
func (c *cluster) connectAs(at replica, role string) *workerport.Client {
	dir := c.t.TempDir()
	_, err := workerport.Join(c.t.Context(), at.address(), c.inviteAs(at, "rack", role), role, dir)
	require.NoError(c.t, err)
	return c.connect(at, dir)
}

func TestReplicas_OneThatIsCutOffLeavesItsWorkersToAnother(t *testing.T) {
	c := newCluster(t)
	first, second := c.start(t.TempDir()), c.start(t.TempDir())
	dir, err := c.join(first, c.invite(first, "rack"))
	require.NoError(t, err)
	client := workerport.NewClient(first.address()+","+second.address(), dir)
	defer client.Close()
	report := func() error {
		_, err := client.Report(t.Context(), contract.Worker{}, contract.ReportRequest{})
		return err
	}
	require.NoError(t, report())
	first.isCutOff.Store(true)
	require.ErrorIs(t, report(), bus.Unavailable)
	require.Eventually(t, func() bool { return report() == nil }, contract.WorkerReportInterval, 10*time.Millisecond)
}

func TestRoles_OnlyAStorageWorkerSpeaksForDisks(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	at := c.start(t.TempDir())
	claimed := contract.Worker{Name: "victim", Role: contract.OwnRole}
	_, err := c.connectAs(at, contract.GPURole).Report(t.Context(), claimed, contract.ReportRequest{})
	require.ErrorIs(t, err, bus.Forbidden)
	disk := contract.AnnounceRequest{Disk: "secret", Name: "d1"}
	k2pow := c.connectAs(at, contract.K2PowRole)
	_, err = k2pow.Announce(t.Context(), claimed, disk)
	require.ErrorIs(t, err, bus.Forbidden)
	_, err = k2pow.Report(t.Context(), claimed, contract.ReportRequest{})
	require.NoError(t, err)
	_, err = c.connectAs(at, contract.StorageRole).Announce(t.Context(), claimed, disk)
	require.NoError(t, err)

	const places = "SELECT place FROM disks UNION SELECT report->>'place' FROM workers"
	stored, err := store.Query[string](t.Context(), c.db, places).All()
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"rack:d1", "rack/k2pow"}, stored)
}

func TestGateways_HearAWorkerUnderItsOwnName(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	worker := c.connectAs(c.start(t.TempDir()), contract.StorageRole)
	gateway, err := bus.Connect(bus.Config{Service: contract.APIService, Server: c.nats}, bus.Deps{})
	require.NoError(t, err)
	defer gateway.Close()
	senders := make(chan string, 2)
	_, err = bus.Subscribe(t.Context(), gateway, contract.Problems(contract.PostWorkerService), bus.Queue{Length: 1},
		func(_ context.Context, r contract.ProblemReport) { senders <- r.Replica })
	require.NoError(t, err)
	_, err = bus.Subscribe(t.Context(), gateway, contract.Diagnostics(contract.PostWorkerService), bus.Queue{Length: 1},
		func(_ context.Context, f contract.DiagnosticFile) { senders <- f.Process })
	require.NoError(t, err)
	require.NoError(t, worker.ReportProblems(t.Context(), contract.WorkerProblems{}))
	require.NoError(t, worker.SendFile(t.Context(), contract.WorkerFile{}))
	require.Equal(t, []string{"rack", "rack"}, []string{<-senders, <-senders})
}

func TestAddress_IsTheAdvertisedOne(t *testing.T) {
	l := Listener{cfg: config.WorkerListener{Address: ":9097", Advertised: []string{"a:1", "b:2"}}}
	require.Equal(t, "a:1,b:2", l.address())
}
