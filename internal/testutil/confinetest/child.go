package confinetest

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const childVariable = "CONFINETEST_CHILD"

// cheapThreads keeps the threads of the child from using up its address space on a machine with many cores. Go starts
// a thread for each processor, and glibc maps a stack of 8 MiB and an arena of 64 MiB for each thread.
var cheapThreads = []string{"GOMAXPROCS=2", "MALLOC_ARENA_MAX=1"}

// Run calls f in a new process, which runs only this test and has the further variables. The code of the test before
// Run is executed in both processes.
func Run(t *testing.T, variables []string, f func()) {
	t.Helper()
	if os.Getenv(childVariable) == t.Name() {
		f()
		return
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run="+pattern)
	child.Env = append(os.Environ(), childVariable+"="+t.Name())
	child.Env = append(child.Env, cheapThreads...)
	child.Env = append(child.Env, variables...)
	out, err := child.CombinedOutput()
	require.NoError(t, err, "%s", out)
	if strings.Contains(string(out), "--- SKIP: "+t.Name()+" ") {
		t.Skipf("%s", out)
	}
	require.Contains(t, string(out), "--- PASS: "+t.Name()+" ")
}
