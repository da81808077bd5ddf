package postgres

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// ErrUnreadable is returned if there may be a database that cannot be used.
var ErrUnreadable = errors.New("the database cannot be read, and is left as it is")

const versionFile = "PG_VERSION"

// dataMajor returns the major version of the data. It is 0 only if there is certainly no database.
func (l layout) dataMajor() (int, error) {
	if absent(l.data) {
		if absent(l.old) {
			return 0, nil
		}
		advice := "it is outdated, so restore the data directory, or move data.old away to sync again"
		if !absent(l.fresh) {
			advice = "an upgrade was interrupted, so rename it to data"
		}
		return 0, fmt.Errorf("%w: %s is missing, but %s exists; %s", ErrUnreadable, l.data, l.old, advice)
	}
	raw, err := os.ReadFile(filepath.Join(l.data, versionFile))
	if err == nil && blank(raw) {
		raw, err = os.ReadFile(filepath.Join(l.data, "base", "1", versionFile)) // each database has a copy
	}
	major, _ := strconv.Atoi(strings.TrimSpace(string(raw)))
	if err == nil && major <= 0 {
		err = fmt.Errorf("%s has %.20q, expected a version", versionFile, raw)
	}
	if err != nil {
		return 0, fmt.Errorf("%w: %w; check the disk and the owner of %s. If only %s is damaged, copy it from base/1 "+
			"there. To restore a backup or to sync again, rename that directory first",
			ErrUnreadable, err, l.data, versionFile)
	}
	return major, nil
}

func absent(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// blank reports whether a file is as a power cut leaves it.
func blank(content []byte) bool { return len(bytes.Trim(content, "\x00")) == 0 }

// emptyDirs are required, but some programs for backups omit them.
var emptyDirs = []string{
	"pg_commit_ts", "pg_dynshmem", "pg_logical", "pg_logical/mappings", "pg_logical/snapshots", "pg_notify",
	"pg_replslot", "pg_serial", "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_tblspc", "pg_twophase",
}

// repair rebuilds what holds no data, but can prevent a start. No server may run.
func (s *Server) repair(major int) error {
	// This process may be root, so it must not follow the runner's links.
	data, err := os.OpenRoot(s.layout.data)
	if err != nil {
		return err
	}
	defer func() { _ = data.Close() }()
	if st, err := data.Stat("."); err == nil && st.Mode()&0o027 != 0 {
		_ = data.Chmod(".", 0o700) // otherwise the server reports the mode
	}
	if err := s.runner.takeFromRoot(data); err != nil {
		return err
	}
	socket := filepath.Join(s.layout.run, socketName)
	if err := checkLocks("/proc", socket+".lock", filepath.Join(s.layout.data, pidName)); err != nil {
		return err
	}
	err = errors.Join(
		os.RemoveAll(socket), os.RemoveAll(socket+".lock"), data.RemoveAll(pidName),
		data.RemoveAll("pg_logical/replorigin_checkpoint"), // only subscribers of logical replication need it
	)
	for _, name := range emptyDirs {
		if data.Mkdir(name, 0o700) == nil && s.runner.dropsRoot {
			err = errors.Join(err, data.Lchown(name, int(s.runner.uid), int(s.runner.gid)))
		}
	}
	for name, content := range map[string]string{
		versionFile: strconv.Itoa(major), "postgresql.conf": "", "postgresql.auto.conf": "",
		"pg_hba.conf": "local all all trust\nlocal replication all trust",
	} {
		if raw, unread := data.ReadFile(name); unread == nil && blank(raw) {
			s.log.Warn("empty file of postgres rewritten", "file", name)
			err = errors.Join(err, s.replace(name, content+"\n"))
		}
	}
	return err
}

// checkLocks fails if a lock file names a server that stopOld cannot recognize, as in a container without
// CAP_SYS_PTRACE. A process of another user than the file's has only got the same id.
func checkLocks(proc string, locks ...string) error {
	for _, lock := range locks {
		pid, ok := pidFile(lock)
		st, err := os.Stat(lock)
		if !ok || err != nil {
			continue
		}
		owner, _ := hostos.InodeOf(st)
		process := filepath.Join(proc, strconv.Itoa(pid))
		status, _ := os.ReadFile(filepath.Join(process, "status"))
		has := func(text string) bool { return bytes.Contains(status, []byte(text)) }
		_, err = os.Readlink(filepath.Join(process, "cwd"))
		isRunning := has("Name:\tpostgres") && has(fmt.Sprintf("Uid:\t%d\t", owner.UID)) && !has("State:\tZ")
		if err != nil && isRunning {
			return fmt.Errorf("%s names a running postgres (process %d); stop it first: %w", lock, pid, err)
		}
	}
	return nil
}

// replace writes a file of the runner in data/.
func (s *Server) replace(name, content string) error {
	return atomicfile.ReplaceWith(filepath.Join(s.layout.data, name), 0o600, func(f *os.File) (_ []byte, err error) {
		if s.runner.dropsRoot {
			err = f.Chown(int(s.runner.uid), int(s.runner.gid))
		}
		return []byte(content), err
	})
}

// clearEnvironment removes the variables of libpq, which are meant for another server. pgx reads them for each URL,
// and a URL cannot override all of them. A process with a private server uses no other one.
func clearEnvironment() {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "PG") {
			_ = os.Unsetenv(name) // the name is valid
		}
	}
}
