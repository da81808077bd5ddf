package rotation

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/post/workerport"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// stealCredentials returns a copy of a worker's key and certificate.
func stealCredentials(t *testing.T, workerDir string) (dir string) {
	dir = t.TempDir()
	harness.Shell(t, `cp "$1/login.pem" "$2"`, workerDir, dir)
	return dir
}

func logInAsWorker(t *testing.T, listener, dir string) error {
	client := workerport.NewClient(listener, dir)
	defer client.Close()
	_, err := client.Settings(t.Context())
	return err
}

// requireNewKeys makes a change, after which all listeners must accept only new keys of some workers.
func requireNewKeys(t *testing.T, listeners, workerDirs []string, change func()) {
	stolen := make(map[string]string)
	for _, dir := range workerDirs {
		stolen[dir] = stealCredentials(t, dir)
		require.NoError(t, logInAsWorker(t, listeners[0], stolen[dir]))
	}
	began := time.Now()
	change()
	for _, dir := range workerDirs {
		for _, listener := range listeners {
			await(t, time.Minute, "the old key is refused", func() bool {
				return errors.Is(logInAsWorker(t, listener, stolen[dir]), bus.Forbidden)
			})
			eventually(t, time.Minute, func() error { return logInAsWorker(t, listener, dir) })
		}
	}
	t.Logf("the keys were replaced in %.0f s", time.Since(began).Seconds())
}

func (n *node) rotateWorkers(t *testing.T) {
	workers := []string{n.file("post-worker-1"), n.file("post-worker-2")}
	requireNewKeys(t, n.WorkerListeners(), workers, func() {
		secret := n.newSecret(t, "activation-1.secret")
		n.shell(t, replaceFile, "activation-2.secret", secret)
	})
}

// farm is a node in one process, with a worker of each role on the server "rack". Nothing restarts a process that ends.
type farm struct {
	*testing.T
	node          *harness.Node
	cli           harness.CLI
	listener, gpu string
	// dirs and admins have the data directory and the address of the probes for each role.
	dirs, admins map[string]string
}

func TestWorkers(t *testing.T) {
	needs.Suite(t)
	needs.Programs(t, "openssl")
	f := startFarm(t)
	storage := f.dirs[contract.StorageRole]
	listeners := []string{f.listener}
	f.requireWork("first.key")

	requireNewKeys(t, listeners, slices.Collect(maps.Values(f.dirs)), func() {
		harness.Shell(t, `cd "$1"; openssl rand -hex 32 >ca.new && mv ca.new workers/ca.secret`, f.node.Dir)
	})
	f.requireWork("new-ca.key")

	requireNewKeys(t, listeners, []string{storage}, func() { f.invite(contract.StorageRole) })
	f.requireWork("new-token.key")

	f.cli.Run("worker", "revoke", "rack", "--yes")
	for role := range f.dirs {
		await(t, time.Minute, role+" is locked out", func() bool { return f.ready(role) != nil })
		_, err := f.cli.Try("worker", "invite", "rack", "--role", role)
		require.Error(t, err)
	}
	require.Regexp(t, `rack +all +revoked`, f.cli.Run("worker", "list"))
	f.cli.Run("worker", "admit", "rack")
	require.ErrorIs(t, logInAsWorker(t, f.listener, storage), bus.Forbidden)
	for role := range f.dirs {
		f.invite(role)
	}
	f.requireWork("admitted.key")
}

func startFarm(t *testing.T) *farm {
	f := &farm{
		T: t, listener: porttest.Reserve(t), gpu: porttest.Reserve(t),
		dirs: make(map[string]string), admins: make(map[string]string),
	}
	f.node = harness.NewStandalone(t, "--config", harness.ConfigFile(t, harness.Patient),
		"--worker-listener", f.listener, "--copy-listener", "127.0.0.1:0", "--gpu-workers", f.gpu)
	f.node.Start()
	f.cli = harness.CLI{T: t, DataDir: f.node.Dir}
	f.startWorker(contract.GPURole, "--admin", "--listen", f.gpu, "--provider", fmt.Sprint(provider.CPU))
	f.startWorker(contract.K2PowRole, "--metrics-listener")
	f.startWorker(contract.StorageRole, "--metrics-listener", "--disk", "d1="+t.TempDir(), "--allow-system-disk",
		"--copy-listener", "127.0.0.1:0", "--remote-k2pow", "cluster")
	return f
}

// startWorker gives a worker its token after its start, as the Kubernetes operator does.
func (f *farm) startWorker(role, adminFlag string, flags ...string) {
	f.dirs[role] = filepath.Join(f.TempDir(), role)
	f.admins[role] = porttest.Reserve(f.T)
	args := []string{"run", role + "-worker", f.listener, "--token-file", f.tokenFile(role), adminFlag, f.admins[role]}
	harness.NewNode(f.T, f.dirs[role], append(args, flags...)...).Launch()
	f.invite(role)
}

func (f *farm) tokenFile(role string) string { return f.dirs[role] + ".token" }

func (f *farm) invite(role string) {
	command := harness.Stdout(f.T, "worker", "invite", "rack", "--role", role, "--data-dir", f.node.Dir)
	_, token, _ := strings.Cut(command, "--token ")
	require.NoError(f, os.WriteFile(f.tokenFile(role), []byte(token), 0o600))
}

func (f *farm) ready(role string) error {
	_, err := harness.ReadPage(f.admins[role], "readyz")
	return err
}

// requireWork lets the storage worker initialize a new identity, whose labels only the GPU worker can compute.
func (f *farm) requireWork(identity string) {
	for role := range f.dirs {
		eventually(f.T, time.Minute, func() error { return f.ready(role) })
	}
	f.cli.Run("identity", "create", identity, "--units", "1", "--placement", "rack")
	await(f.T, 2*time.Minute, identity+" has its labels", func() bool {
		return strings.Contains(f.cli.Run("identity", "list", identity), "100%")
	})
}
