package tutorials

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// local are the pages that need only this machine.
var local = []string{"joining", "laptop", "launching", "moving", "storage"}

// withDocker are the pages that deploy/compose/test and test/e2e/kind follow.
var withDocker = []string{"docker", "farm"}

// untested are the first lines of the blocks that no test runs.
var untested = []string{
	// The scenario runs in the cluster of this command.
	"farm: make kind",
	// It would wait for two more epochs. make kind waits for the rewards of identities that are made in the same way.
	"farm: kubectl smeshery --release mine reward summary",
	// It needs a GPU and a terabyte.
	"joining: bin/smeshery run --network config.json --data-dir ~/.local/share/smeshery/node --smeshing-start " +
		"--coinbase YOUR-ADDRESS \\",
}

// isolate gives a command its own loopback interface, and the directory $1 as .build.
const isolate = `ip link set lo up && mkdir -p ` + root + `/.build && mount --bind "$1" ` + root + `/.build &&
	shift && exec "$@"`

// The pages use the same ports, so each runs in namespaces of its own, which also end all its processes. They mostly
// wait for layers, so all run at once, whatever -parallel is.
func TestTutorials(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	var all sync.WaitGroup
	for _, name := range local {
		all.Go(func() { t.Run(name, func(t *testing.T) { followIsolated(t, name) }) })
	}
	all.Wait()
}

func followIsolated(t *testing.T, name string) {
	build := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child",
		"sh", "-c", isolate, "sh", build, os.Args[0], "-test.v", "-test.run=^TestFollow$", "-page="+name)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err == nil {
		return
	}
	_ = filepath.WalkDir(build, func(path string, _ fs.DirEntry, _ error) error {
		if filepath.Base(path) == "smeshery.log" {
			log, _ := os.ReadFile(path)
			t.Logf("%s:\n%s", path, log[max(0, len(log)-10_000):])
		}
		return nil
	})
	t.Fatal(err)
}

func TestPages_AreFollowedExceptForTheListedBlocks(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(root, "docs", "tutorials", "*.md"))
	require.NoError(t, err)
	var found []string
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".md")
		steps := stepsOf(t, name)
		followed := slices.Contains(local, name) || slices.Contains(withDocker, name)
		require.True(t, len(steps) == 0 || followed, "no test follows %s", file)
		for _, s := range steps {
			first, _, _ := strings.Cut(s.commands, "\n")
			switch s.kind {
			case "untested":
				found = append(found, name+": "+first)
			case "fails", "repeat", "terminal":
				require.NotEmpty(t, s.output, "%s:%d: expected a block with the output", file, s.line)
			}
		}
	}
	require.Equal(t, untested, found)
}
