package harness

import (
	"context"
	"crypto/rand"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/process"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

// Replicas are the replicas of a split network. A name consists of the service, and a number if
// the service has two. The node's worker runs in activation-1.
var Replicas = []string{
	"consensus-1", "activation-1", "state-1", "gossip", "consensus-2", "state-2", "activation-2",
	"poet", "api-gateway",
}

// Split is a standalone network as a cluster runs it: a process for each replica, which has only
// the credentials of its service, and a process for each server. A process that exits is restarted.
type Split struct {
	*API
	// Dir is the data directory of all replicas, unless they are Redundant.
	Dir string

	// logs is the directory of the logs, which go test -artifacts keeps.
	logs     string
	programs map[string]*process.Process
	// stops end the processes, in the order of their starts.
	stops []func()
	// stopOne ends the present supervisor of a program.
	stopOne map[string]func()
}

// StartSplit starts a network with new identities of these names. args are flags of smeshery run.
// It returns when the public API replies.
func StartSplit(t *testing.T, identities []string, args ...string) *Split {
	t.Helper()
	s := newSplit(t)
	s.createKeys(s.Dir, identities)
	database := s.startPostgres()
	nats := natstest.New(t, t.TempDir())
	s.run("nats-server", "run", "nats-server", nats.File)
	args = append([]string{
		"--nats", nats.URL, "--nats-credentials", nats.Credentials,
		"--config", ConfigFile(t, Quick), "--data-dir", s.Dir,
		"--genesis-time", time.Now().Add(10 * time.Second).UTC().Format(time.RFC3339),
		"--poet-listener", porttest.Reserve(t), "--grpc-json-listener", s.JSON,
		"--grpc-private-listener", "127.0.0.1:0", "--metrics-listener", "127.0.0.1:0",
	}, args...)
	for _, name := range Replicas {
		targets := serviceOf(name)
		if name == "activation-1" {
			targets += ",post-worker"
		}
		s.runReplica(name, targets, database, args...)
	}
	s.AwaitAnswer()
	return s
}

func newSplit(t *testing.T) *Split {
	t.Helper()
	s := &Split{
		API:      &API{t: t, JSON: porttest.Reserve(t)},
		Dir:      DataDir(t),
		logs:     t.ArtifactDir(),
		programs: make(map[string]*process.Process), stopOne: make(map[string]func()),
	}
	t.Cleanup(s.Stop)
	require.NoError(t, os.Chmod(s.Dir, 0o711)) // Postgres may run as another user
	return s
}

// createKeys stores new identities in a data directory.
func (s *Split) createKeys(dir string, names []string) (created []keyfile.Identity) {
	s.t.Helper()
	for _, name := range names {
		var seed [32]byte
		_, _ = rand.Read(seed[:]) // it never fails
		identity := keyfile.Identity{Name: name, Key: signing.NewKey(seed)}
		require.NoError(s.t, activation.RecordGenerated(s.t.Context(), filepath.Join(dir, keyfile.Dir), identity))
		require.NoError(s.t, keyfile.Store(filepath.Join(dir, keyfile.Dir), identity))
		created = append(created, identity)
	}
	return created
}

// serviceOf returns the name of a process without its number.
func serviceOf(name string) string { return strings.TrimRight(name, "-123") }

func (s *Split) runReplica(name, targets, database string, args ...string) {
	s.t.Helper()
	own := []string{
		"run", "--target", targets, "--name", name, "--preset", "standalone", "--database", database,
		"--smeshing-start", "--coinbase", address.Text("standalone", wire.Address{23: 7}),
		"--grpc-public-listener", "127.0.0.1:0", "--console-listener", "127.0.0.1:0",
		"--console-auth", "forwarded", // tests and their browsers have listeners, as proxies have
	}
	s.run(name, append(own, args...)...)
}

// startPostgres starts a migrated database, and returns its URL for services.
func (s *Split) startPostgres() string {
	s.t.Helper()
	server, err := postgres.StartSupervised(s.t.Context(), postgres.Config{
		Dir: filepath.Join(s.Dir, "postgres"), Settings: map[string]string{"max_connections": "400"},
	})
	require.NoError(s.t, err)
	s.background(func(ctx context.Context) {
		server.Supervise(ctx, func(err error) { s.t.Error(err) })
		server.Stop(ctx)
	})
	OutputOf(s.t, Command(s.t, "node", "migrate", "--database", server.URL()))
	return storetest.Services(s.t, server.URL())
}

// run supervises a process of the program.
func (s *Split) run(name string, args ...string) {
	s.t.Helper()
	args = append([]string{watchRaces(s.t), Program(s.t)}, args...)
	s.programs[name] = &process.Process{Name: name, Path: "env", Args: args, Log: s.logFile(name)}
	s.supervise(name)
}

func (s *Split) supervise(name string) {
	p := s.programs[name]
	s.background(func(ctx context.Context) { p.Supervise(ctx, s.t.Logf) })
	s.stopOne[name] = s.stops[len(s.stops)-1]
}

func (s *Split) background(run func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	s.stops = append(s.stops, func() { cancel(); running.Wait() })
}

// Stop stops the services, then the servers. It prints the ends of the logs if the test has failed.
func (s *Split) Stop() {
	for _, stop := range slices.Backward(s.stops) {
		stop()
	}
	if s.t.Failed() {
		for _, name := range slices.Sorted(maps.Keys(s.programs)) {
			logEnd(s.t, s.logFile(name), 3_000)
		}
		clear(s.programs)
	}
}

func (s *Split) logFile(name string) string { return filepath.Join(s.logs, name+".log") }

// LogOf returns the output of a replica.
func (s *Split) LogOf(name string) string {
	log, _ := os.ReadFile(s.logFile(name))
	return string(log)
}
