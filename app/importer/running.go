package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// findRunning lists evidence that a node still uses a data directory: processes that have its
// databases open, according to /proc, and locks on them, which also show processes in
// containers. This process must not have the databases open.
func findRunning(dir string) ([]string, error) {
	var files []fs.FileInfo
	var found []string
	for _, name := range []string{gospacemesh.LocalFile, gospacemesh.StateFile} {
		for _, suffix := range []string{"", "-wal", "-shm"} {
			path := filepath.Join(dir, name+suffix)
			info, err := os.Stat(path)
			if errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err != nil {
				return nil, err
			}
			files = append(files, info)
			locked, err := lockedBy(path)
			if err != nil {
				return nil, err
			}
			if locked != "" {
				found = append(found, fmt.Sprintf("%s holds a lock on %s", locked, name+suffix))
			}
		}
	}
	return append(found, openBy(files)...), nil
}

// openBy names the processes that have one of the files open.
func openBy(files []fs.FileInfo) (found []string) {
	processes, _ := os.ReadDir("/proc")
	for _, p := range processes {
		pid, err := strconv.Atoi(p.Name())
		if err != nil || pid == os.Getpid() {
			continue
		}
		dir := filepath.Join("/proc", p.Name(), "fd")
		open, _ := os.ReadDir(dir) // fails for processes of other users
		if slices.ContainsFunc(open, func(e fs.DirEntry) bool {
			info, err := os.Stat(filepath.Join(dir, e.Name()))
			return err == nil && slices.ContainsFunc(files, func(f fs.FileInfo) bool { return os.SameFile(f, info) })
		}) {
			found = append(found, process(pid)+" has the databases open")
		}
	}
	return found
}

func process(pid int) string {
	name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	if err != nil {
		return "a process that is not visible here"
	}
	return fmt.Sprintf("process %d (%s)", pid, strings.TrimSpace(string(name)))
}

// OnThisMachine reports whether a go-spacemesh node is running on this machine. It checks the
// default lock file, which main.filelock may change.
func OnThisMachine() (path string, runs bool) {
	path = filepath.Join(os.TempDir(), "spacemesh.lock")
	f, err := os.Open(path)
	if err != nil {
		return path, false
	}
	defer func() { _ = hostos.Release(f) }()
	return path, errors.Is(hostos.Lock(f), hostos.ErrLocked)
}
