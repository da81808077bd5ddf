package harness

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

const module = "github.com/smeshery/smeshery"

var (
	given   = flag.String("program", "", "`path` of the smeshery to test; by default the working tree is built")
	program = sync.OnceValues(func() (string, error) { return build(module, "./cmd/smeshery") })
	lab     = sync.OnceValues(func() (string, error) { return build(module+"/test", "./cmd/smeshery-lab") })
)

// Program returns the path of smeshery. The first call builds it, so a test calls Program before it chooses a genesis
// time.
func Program(t testing.TB) string {
	t.Helper()
	if *given != "" {
		return *given
	}
	path, err := program()
	require.NoError(t, err)
	return path
}

func moduleDir(name string) (string, error) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", name).Output()
	if err != nil {
		return "", fmt.Errorf("find module %s: %w", name, err)
	}
	return strings.TrimSpace(string(dir)), nil
}

// build builds a main package of a module, with the race detector if the tests have it.
func build(inModule, pkg string, flags ...string) (string, error) {
	root, err := moduleDir(inModule)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "smeshery-test")
	if err != nil {
		return "", err
	}
	if err := removeAtExit(dir); err != nil {
		return "", errors.Join(err, os.Remove(dir))
	}
	path := filepath.Join(dir, filepath.Base(pkg))
	cmd := exec.Command("go", "build", "-buildvcs=false", "-race="+strconv.FormatBool(race), "-o", path)
	cmd.Args = slices.Concat(cmd.Args, flags, []string{pkg})
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", pkg, err, out)
	}
	return path, nil
}

// removeAtExit has a shell remove a directory when its input is closed by the exit of this process. Unlike TestMain,
// that also works after a panic, a timeout or Ctrl-C.
func removeAtExit(dir string) error {
	cmd := exec.Command("sh", "-c", `read -r _; rm -rf "$0"`, dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if _, err := cmd.StdinPipe(); err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() { _ = cmd.Wait() }() // without a reference, the garbage collector would close the pipe
	return nil
}
