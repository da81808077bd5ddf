package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

// connector returns a function that connects services to a new server.
func connector(t *testing.T) func(service string) *bus.Conn {
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	return func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
}

// notifier is a log that notifies of each line.
type notifier struct{ *actor.Signal }

func (n notifier) Write(line []byte) (int, error) {
	n.Notify()
	return len(line), nil
}

func TestWatchdog_IsNotFedWhileWorkHangs(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	systemd, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	require.NoError(t, err)
	defer systemd.Close()
	t.Setenv("NOTIFY_SOCKET", socket)
	t.Setenv("WATCHDOG_USEC", "60000")

	state := running{bus: connector(t)(contract.StateService)}
	var logged actor.Signal
	n := &Node{
		cfg:     Config{Network: network.Mainnet()},
		log:     slog.New(slog.NewTextHandler(notifier{&logged}, nil)),
		running: map[string]running{contract.StateService: state},
	}
	endSlow := state.bus.Work().Begin("slow work", -10*time.Minute)
	require.NoError(t, n.alive(), "honest work takes minutes on mainnet")
	endSlow()
	endHung := state.bus.Work().Begin("executing a block", -time.Hour)
	require.ErrorContains(t, n.alive(), "state: work is overdue: executing a block")
	n.cutOff.Store(true)
	require.NoError(t, n.alive(), "a restart does not bring Postgres back")
	n.cutOff.Store(false)
	state.bus.Close()
	require.Error(t, n.alive(), "a client of NATS that has given up is no outage")

	feeding, ctx := actor.NewGroup(t.Context())
	defer feeding.Stop()
	feeding.Spawn(func() { n.feedWatchdog(ctx) })
	<-logged.C()
	<-logged.C()
	message := make([]byte, 64)
	require.NoError(t, systemd.SetReadDeadline(time.Now().Add(20*time.Millisecond)))
	_, err = systemd.Read(message)
	require.Error(t, err)

	endHung()
	require.NoError(t, systemd.SetReadDeadline(time.Now().Add(time.Minute)))
	size, err := systemd.Read(message)
	require.NoError(t, err)
	require.Equal(t, "WATCHDOG=1", string(message[:size]))
}

// checkedService is a service that has tried to join the others.
type checkedService struct {
	*databaseCheck
	stopped func() error
	joinErr error
}

func TestDatabaseCheck_KeepsReplicasOnOneDatabase(t *testing.T) {
	t.Parallel()
	connect := connector(t)
	old, moved := storetest.URL(t), storetest.URL(t)
	start := func(service, url string) checkedService {
		ctx, stop := context.WithCancelCause(t.Context())
		check := &databaseCheck{db: storetest.Open(t, url, ""), bus: connect(service), user: service, stop: stop}
		return checkedService{check, func() error { return context.Cause(ctx) }, check.join(ctx)}
	}
	first := start(contract.ActivationService, old)
	require.NoError(t, first.joinErr)
	second := start(contract.GossipService, old)
	require.NoError(t, second.joinErr)

	newcomer := start(contract.ActivationService, moved)
	require.ErrorIs(t, newcomer.joinErr, ErrTwoDatabases)
	require.NoError(t, errors.Join(first.stopped(), second.stopped()), "the running replicas go on")

	// A replica that was cut from NATS returns.
	returned := &databaseCheck{db: storetest.Open(t, moved, ""), bus: connect(contract.StateService)}
	returned.running.Store(true)
	require.NoError(t, returned.announce(t.Context()))
	require.Eventually(t, func() bool {
		return errors.Is(first.stopped(), ErrTwoDatabases) && errors.Is(second.stopped(), ErrTwoDatabases)
	}, time.Minute, 10*time.Millisecond)
}

func TestDatabaseCheck_WaitsForTheServicesOfAnotherRelease(t *testing.T) {
	t.Parallel()
	connect := connector(t)
	db := storetest.Open(t, storetest.URL(t), "")
	old := connect(contract.StateService)
	_, err := bus.Subscribe(t.Context(), old, contract.Databases(), bus.Queue{Length: 8},
		func(_ context.Context, newcomer contract.DatabaseInUse) {
			if newcomer.Starting {
				_ = bus.Notify(old, contract.Databases(),
					contract.DatabaseInUse{User: "state of old", Database: newcomer.Database, Protocol: "v0.4.1-1"})
			}
		})
	require.NoError(t, err)
	ctx, stop := context.WithCancelCause(t.Context())
	check := &databaseCheck{db: db, bus: connect(contract.ActivationService), user: "activation of new", stop: stop}
	err = check.join(ctx)
	require.ErrorIs(t, err, bus.OtherProtocol)
	require.ErrorContains(t, err, "state of old")
}
