package workerlistener

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workerport"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/services/activation/internal/config"
)

const offText = "the node has no --worker-listener; each activation replica needs one"

var errOff = bus.Errorf(bus.Conflict, offText)

// Deps are the dependencies of a Listener. All but Metrics are required.
type Deps struct {
	DB    *store.DB
	Bus   *bus.Conn
	Queue workqueue.Queue
	// Notify sends a notice to the workers that follow Queue.
	Notify func(contract.WorkerNotice)
	// IsCutOff reports whether Postgres does not reply to this replica.
	IsCutOff func() bool
	Log      *slog.Logger
	Metrics  metric.Registry
}

// Listener is a node's worker listener. Without an address it is off, and has no workers.
type Listener struct {
	cfg     config.WorkerListener
	scryptN uint64
	// secret is what the CA is derived from. Replicas have a configured one.
	secret   keyfile.TransferSecret
	deps     Deps
	refusals *prometheus.CounterVec
	// server is nil while it is off.
	registry *enrollment.Registry
	server   *workerport.Server

	// syncing guards the start and the result of the last merge.
	syncing     sync.Mutex
	lastSync    time.Time
	lastSyncErr error
	// merged is when the list in memory was last up to date.
	merged atomic.Pointer[time.Time]
}

// New returns a listener; it does no I/O.
func New(cfg *config.Config, deps Deps) *Listener {
	return &Listener{
		cfg: cfg.WorkerListener, scryptN: uint64(cfg.Network.Post.ScryptN), secret: cfg.TransferSecret,
		deps: deps,
		refusals: metric.CounterVec(deps.Metrics, "smeshery_activation_worker_refusals_total",
			"Joined workers that were rejected because of their certificate or release.", "worker"),
	}
}

// Open reads the list of workers, and listens. If it succeeds, Run or Close must be called.
func (l *Listener) Open(ctx context.Context) error {
	if l.cfg.Address == "" {
		l.certifyOwnWorker()
		return nil
	}
	if err := l.open(ctx); err != nil {
		l.Close()
		return fmt.Errorf("--worker-listener: %w", err)
	}
	return nil
}

// certifyOwnWorker lets the workers in the processes of several replicas copy labels to each other without a listener.
func (l *Listener) certifyOwnWorker() {
	if !l.cfg.OwnWorkerCopies {
		return
	}
	if err := l.openRegistry(); err != nil {
		l.deps.Log.Warn("no certificate for copying PoST data between replicas", telemetry.KeyErr, err)
	}
}

// openRegistry also stores the certificate of the node's own worker.
func (l *Listener) openRegistry() error {
	if err := l.prepareDir(); err != nil {
		return err
	}
	seed, err := l.secret.DeriveKey(caPurpose)
	if err != nil {
		return err
	}
	l.registry, err = enrollment.Open(l.cfg.Dir, seed, time.Now)
	return err
}

func (l *Listener) open(ctx context.Context) error {
	err := l.openRegistry()
	if err != nil {
		return err
	}
	l.server, err = workerport.Listen(ctx, workerport.Config{
		Address: l.cfg.Address, Registry: l.registry, Sync: l.sync, Ready: l.ready,
		Settings: l.cfg.Settings, ScryptN: l.scryptN, Refused: l.noteRefusal, Log: l.deps.Log,
		Queue: l.deps.Queue, ReportProblems: l.reportProblems, SendFile: l.sendFile,
	})
	if err != nil {
		return err
	}
	_ = l.sync(ctx) // a worker may have been revoked while this replica was down; Run retries, and logs the error
	return nil
}

// noteRefusal lets the status tell a worker that is refused from one that is silent.
func (l *Listener) noteRefusal(worker string, reason error) {
	l.refusals.WithLabelValues(worker).Inc()
	health.Of(l.deps.Log).Within(30*time.Second).Attempt(health.WorkerCertificateRefused, worker, reason)
	l.deps.Log.Warn("worker refused", "worker", worker, telemetry.KeyErr, reason)
}

// Run serves the workers until ctx ends.
func (l *Listener) Run(ctx context.Context) error {
	if l.server == nil {
		l.reportLockedOut(ctx)
		return nil
	}
	defer l.Close()
	if err := l.followGateways(ctx); err != nil {
		return err
	}
	group, ctx := actor.NewGroup(ctx)
	group.Go(func() error { return l.followList(ctx) })
	group.Spawn(func() { l.followSecret(ctx) })
	group.Go(func() error { return l.server.Run(ctx) })
	return group.Wait()
}

// Close closes the listener, if it is open.
func (l *Listener) Close() {
	if l.server != nil {
		l.server.Close()
	}
}

// Invite returns a token with which a machine joins with a name and a role.
func (l *Listener) Invite(ctx context.Context, r contract.InviteRequest) (contract.Invitation, error) {
	if l.server == nil {
		return contract.Invitation{}, errOff
	}
	worker := enrollment.Worker{Server: r.Name, Role: r.Role}
	if r.Name == l.cfg.OwnWorker {
		return contract.Invitation{}, bus.Errorf(bus.Conflict, "%q is the name of the node's own worker", r.Name)
	}
	if err := l.sync(ctx); err != nil { // an outdated entry could bring a replaced key back
		return contract.Invitation{}, err
	}
	if r.DryRun {
		return contract.Invitation{}, inviteError(r.Name, l.registry.CheckInvite(worker))
	}
	token, expires, err := l.registry.Invite(worker)
	if err != nil {
		return contract.Invitation{}, inviteError(r.Name, err)
	}
	return contract.Invitation{Address: l.address(), Token: token.String(), Expires: expires}, l.sync(ctx)
}

// inviteError adds the bus's code to an error of the registry.
func inviteError(name string, err error) error {
	switch {
	case errors.Is(err, enrollment.ErrRevoked):
		return bus.Errorf(bus.Conflict, "%s: %v", name, err)
	case errors.Is(err, enrollment.ErrName), errors.Is(err, enrollment.ErrRole):
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	return err
}

// address returns where workers connect. By default, a listener on all interfaces has the name of this machine.
func (l *Listener) address() string {
	if len(l.cfg.Advertised) > 0 {
		return strings.Join(l.cfg.Advertised, ",")
	}
	host, _, _ := net.SplitHostPort(l.cfg.Address) // it listens there
	_, port, _ := net.SplitHostPort(l.server.Addr().String())
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host, _ = os.Hostname() // the operator sees a missing name
	}
	return net.JoinHostPort(host, port)
}

// Revoke disconnects the workers of a server, and withdraws their invitations.
func (l *Listener) Revoke(ctx context.Context, name string) error {
	if l.server == nil {
		return errOff
	}
	if name == l.cfg.OwnWorker {
		return bus.Errorf(bus.Conflict, "%q is the node's own worker", name)
	}
	_ = l.sync(ctx) // this replica locks the worker out in any case, and the second call reports the error
	err := l.registry.Revoke(name)
	if errors.Is(err, enrollment.ErrName) {
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	l.server.DisconnectUnlisted()
	return errors.Join(err, l.sync(ctx))
}

// Admit ends the revocation of a server.
func (l *Listener) Admit(ctx context.Context, r contract.WorkerName) error {
	if l.server == nil {
		return errOff
	}
	if err := l.sync(ctx); err != nil {
		return err
	}
	err := l.registry.Admit(r.Name)
	if errors.Is(err, enrollment.ErrNotRevoked) {
		return bus.Errorf(bus.NotFound, "%.80q: %v", r.Name, err)
	}
	if err != nil {
		return err
	}
	return l.sync(ctx)
}

// List returns the workers that have joined or are invited, and the revoked servers.
func (l *Listener) List(context.Context, contract.None) (all contract.Enrollments, _ error) {
	if l.server != nil {
		all = l.registry.List()
	}
	for i, w := range all.Workers {
		all.Workers[i].OtherProtocol = l.server.HasOtherProtocol(enrollment.Worker{Server: w.Name, Role: w.Role})
	}
	return all, nil
}
