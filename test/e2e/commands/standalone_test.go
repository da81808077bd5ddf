package commands

import (
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/confinetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestStandalone_StartsAndResumes(t *testing.T) {
	needs.Time(t)
	dir, args := newDir(t), standalone(t, withoutDeadlines...)
	cli := harness.CLI{T: t, DataDir: dir}
	node := launch(t, dir, append(args, "--identities", "2")...)
	api := node.AwaitMatch(`API +public (127\.0\.0\.1:\d+), private`)[1]
	node.AwaitMatch(`identity b [0-9a-f]{8}: `)
	require.Contains(t, node.Output(), "first start, genesis")
	require.Regexp(t, `standalone1\w+ +0 SMH +0 SMH +no`, cli.Run("wallet", "balance"))
	require.NotEmpty(t, cli.Refused("wallet", "spawn", "--api", api))
	require.Contains(t, cli.Refused(args...), "another smeshery process is using the data directory")
	require.Less(t, node.Interrupt(), 10*time.Second)

	node = launch(t, dir, args...)
	node.AwaitMatch(`identity b [0-9a-f]{8}: `)
	require.Contains(t, node.Output(), "resumed, genesis")
	require.Contains(t, node.Output(), "identities 2\n")
	within(t, time.Minute).Await("both identities sign, because a restart is no copy", func() bool {
		return strings.Count(cli.Run("identity", "list"), " active ") == 2
	})
	node.Interrupt()
	require.NotRegexp(t, `level=(WARN|ERROR)`, node.Logged(), "healthy starts and stops log no warning")

	copied := newDir(t)
	t.Run("a copy halts until the operator confirms that the original has stopped", func(t *testing.T) {
		harness.Shell(t, `cp -a "$1" "$2"`, dir, copied)
		cli := harness.CLI{T: t, DataDir: copied}
		for _, state := range []string{`halted \(copied\)`, `listening \(confirmed\)|active`} {
			node := launch(t, copied, args...)
			node.AwaitMatch(`identity b [0-9a-f]{8}: `)
			require.Regexp(t, state, cli.Run("identity", "list"))
			node.Interrupt()
			cli.Run("identity", "resume", "--all", "--yes")
		}
	})
}

// A start on a full or read-only disk fails. Once that is fixed, the same command continues
// with the same keys.
func TestStandalone_FullOrReadOnlyDisk(t *testing.T) {
	needs.Root(t)
	disk := newDir(t)
	require.NoError(t, os.Mkdir(disk, 0o711))
	require.NoError(t, unix.Mount("tmpfs", disk, "tmpfs", 0, "size=4m,mode=711"))
	t.Cleanup(func() { _ = unix.Unmount(disk, unix.MNT_DETACH) })
	dir := filepath.Join(disk, "net")
	cli := harness.CLI{T: t, DataDir: dir}
	firstAttempt := cli.Refused(standalone(t)...)
	require.Contains(t, firstAttempt, "not enough disk space for a database in "+dir)
	network, _, _ := strings.Cut(firstAttempt, "\n")
	require.Contains(t, network, "first start, genesis")
	key, err := os.ReadFile(filepath.Join(dir, "identities", "local.key"))
	require.NoError(t, err)

	require.NoError(t, unix.Mount("", disk, "", unix.MS_REMOUNT, "size=40m"))
	require.Regexp(t, "not enough disk space for a database in "+dir, cli.Refused(standalone(t)...))

	require.NoError(t, unix.Mount("", disk, "", unix.MS_REMOUNT|unix.MS_RDONLY, ""))
	require.Contains(t, cli.Refused(standalone(t)...),
		"--data-dir: open "+filepath.Join(dir, "LOCK")+": read-only file system")
	require.NoError(t, unix.Mount("", disk, "", unix.MS_REMOUNT, "size=4g"))
	node := launch(t, dir, standalone(t)...)
	node.AwaitMatch(`identity local [0-9a-f]{8}: `)
	require.Contains(t, node.Output(), network, "it is the same network, which has never run")
	node.Interrupt()
	again, err := os.ReadFile(filepath.Join(dir, "identities", "local.key"))
	require.NoError(t, err)
	require.Equal(t, key, again)
}

// A start refuses the database of another network, and does not change PoST data of another
// identity, which the live view reports.
func TestStandalone_DatabaseOrDataOfOthers(t *testing.T) {
	needs.Time(t)
	first, second, args := newDir(t), newDir(t), standalone(t)
	node := launch(t, first, args...)
	node.AwaitMatch(`identity local [0-9a-f]{8}: waiting for (PoET|registration window)`)
	database := "host=" + node.DatabaseHost() + " dbname=smeshery"
	harness.RequireRefusal(t,
		standalone(t, "--data-dir", second, "--genesis-extra-data", "second", "--database", database),
		"--database: the database belongs to another network: expected genesis id")
	node.Interrupt()

	ids, err := keyfile.Load(filepath.Join(first, "identities"))
	require.NoError(t, err)
	others, err := keyfile.Load(filepath.Join(second, "identities"))
	require.NoError(t, err)
	dir := func(base string, id keyfile.Identity) string {
		node := id.Key.NodeID()
		return filepath.Join(base, "post", hex.EncodeToString(node[:]))
	}
	require.NoError(t, os.CopyFS(dir(second, others[0]), os.DirFS(dir(first, ids[0]))))
	before, err := os.ReadFile(filepath.Join(dir(second, others[0]), "postdata_metadata.json"))
	require.NoError(t, err)
	node = launch(t, second, args...)
	node.AwaitMatch(`identity local [0-9a-f]{8}: initializing \(.*the data belongs to another identity`)
	node.Interrupt()
	after, err := os.ReadFile(filepath.Join(dir(second, others[0]), "postdata_metadata.json"))
	require.NoError(t, err)
	require.Equal(t, before, after)
}

func TestStandalone_ProvesWithoutExecutableMemory(t *testing.T) {
	needs.Time(t)
	confinetest.Run(t, nil, func() {
		confinetest.DenyWriteExecute(t) // the node inherits that
		node := launch(t, newDir(t), standalone(t, withoutDeadlines...)...)
		node.AwaitMatch("warning: RandomX is using its interpreter")
		awaitInitialProof(t, node)
		node.Interrupt()
	})
}
