package test

import (
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/internal/tools/process"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

// processes are the replicas of a split network. A name is that of the service, and a number if
// the service has two.
var processes = []string{
	"consensus-1", "activation-1", "state-1", "gossip", "consensus-2", "post-worker", "state-2", "activation-2",
	"poet", "api-gateway",
}

// split is a standalone network as a cluster runs it: a process for each replica, which has only
// the logins of its service, and a process for each server. A process that exits is restarted.
type split struct {
	*standalone // for the calls of its API
	programs    map[string]*process.Process
	// stops end the processes, in the order of their starts.
	stops []func()
}

// startSplit starts a network with new identities of these names. args are flags of smeshery run.
// It returns when the public API replies.
func startSplit(t *testing.T, identities []string, args ...string) *split {
	t.Helper()
	s := &split{
		standalone: &standalone{t: t, dir: dataDir(t), api: porttest.Reserve(t)},
		programs:   make(map[string]*process.Process),
	}
	t.Cleanup(s.stopAll)
	require.NoError(t, os.Chmod(s.dir, 0o711)) // Postgres may run as another user
	for _, name := range identities {
		var seed [32]byte
		_, _ = rand.Read(seed[:]) // it never fails
		identity := keyfile.Identity{Name: name, Key: signing.NewKey(seed)}
		require.NoError(t, activation.RecordGenerated(t.Context(), filepath.Join(s.dir, keyfile.Dir), identity))
		require.NoError(t, keyfile.Store(filepath.Join(s.dir, keyfile.Dir), identity))
	}
	database, nats := s.startPostgres(), natstest.New(t, t.TempDir())
	s.run("nats-server", "nats-server", nats.File)
	args = append([]string{
		"--nats", nats.URL, "--nats-credentials", nats.Credentials,
		"--preset", "standalone", "--config", configFile(t, quick), "--data-dir", s.dir,
		"--genesis-time", time.Now().Add(10 * time.Second).UTC().Format(time.RFC3339),
		"--smeshing-start", "--coinbase", address.Text("standalone", wire.Address{23: 7}),
		"--poet-listener", porttest.Reserve(t), "--grpc-json-listener", s.api,
		"--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0",
		"--metrics-listener", "127.0.0.1:0", "--console-listener", "127.0.0.1:0",
	}, args...)
	for _, name := range processes {
		service := strings.TrimRight(name, "-12")
		own := []string{"run", "--target", service, "--name", name}
		if service != "post-worker" {
			own = append(own, "--database", database)
		}
		s.run(name, append(own, args...)...)
	}
	s.answering()
	return s
}

// startPostgres starts a migrated database, and returns its URL for services.
func (s *split) startPostgres() string {
	s.t.Helper()
	server, err := postgres.StartSupervised(s.t.Context(), postgres.Config{
		Dir: filepath.Join(s.dir, "postgres"), Settings: map[string]string{"max_connections": "400"},
	})
	require.NoError(s.t, err)
	s.background(func(ctx context.Context) {
		server.Supervise(ctx, func(err error) { s.t.Error(err) })
		server.Stop(ctx)
	})
	outputOf(s.t, smeshery(s.t, "migrate", "--database", server.URL()))
	return storetest.Services(s.t, server.URL())
}

// run supervises a process of the program.
func (s *split) run(name string, args ...string) {
	s.t.Helper()
	path, err := program()
	require.NoError(s.t, err)
	p := &process.Process{Name: name, Path: path, Args: args, Log: filepath.Join(s.dir, "logs", name+".log")}
	s.programs[name] = p
	s.background(func(ctx context.Context) { p.Supervise(ctx, s.t.Logf) })
}

func (s *split) background(run func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	s.stops = append(s.stops, func() { cancel(); running.Wait() })
}

// stopAll stops the services, then the servers. It prints the ends of the logs if the test has failed.
func (s *split) stopAll() {
	for _, stop := range slices.Backward(s.stops) {
		stop()
	}
	if s.t.Failed() {
		for _, name := range processes {
			log := s.logOf(name)
			s.t.Logf("%s:\n%s", name, log[max(0, len(log)-3000):])
		}
	}
}

func (s *split) logOf(name string) string {
	log, _ := os.ReadFile(filepath.Join(s.dir, "logs", name+".log"))
	return string(log)
}

// process returns the id of a process that must be running.
func (s *split) process(name string) int {
	s.t.Helper()
	pid := s.find(name)
	require.NotZero(s.t, pid, "no process %s", name)
	return pid
}

// find returns the id of a replica, of nats-server or of postgres; 0 if it is not running.
func (s *split) find(name string) int {
	if name != "postgres" {
		return s.programs[name].PID()
	}
	raw, _ := os.ReadFile(filepath.Join(s.dir, "postgres", "data", "postmaster.pid"))
	first, _, _ := strings.Cut(string(raw), "\n")
	pid, _ := strconv.Atoi(first)
	return pid
}
