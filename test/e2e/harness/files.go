package harness

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

const (
	postmasterFile = "postmaster.pid"
	// socketFile names the directory in /tmp that a Postgres uses if it cannot have its socket beside its data.
	socketFile = "socket"
)

// DataDir returns a temporary directory for nodes and servers. At the end of the test, it stops each Postgres that a
// killed node has left there, and removes the directory of its socket.
func DataDir(t testing.TB) string {
	t.Helper()
	watchRaces(t) // cleanups run in reverse, so the reports are read after the directory's processes have ended
	dir := t.TempDir()
	t.Cleanup(func() {
		_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
			switch filepath.Base(path) {
			case postmasterFile:
				if pid := postmaster(path); pid > 1 {
					_ = syscall.Kill(pid, syscall.SIGQUIT)
				}
			case socketFile:
				socket, _ := os.ReadFile(path)
				if ok, _ := filepath.Match("/tmp/smeshery-pg-*", string(socket)); ok {
					_ = os.RemoveAll(string(socket))
				}
			}
			return nil
		})
	})
	return dir
}

// postmaster returns the process id in a postmasterFile; 0 if there is none.
func postmaster(file string) int {
	raw, _ := os.ReadFile(file)
	first, _, _ := strings.Cut(string(raw), "\n")
	pid, _ := strconv.Atoi(first)
	return pid
}

// logEnd prints the last bytes of a log.
func logEnd(t testing.TB, file string, length int) {
	log, _ := os.ReadFile(file) // the process may not have started
	t.Logf("%s:\n%s", file, log[max(0, len(log)-length):])
}
