package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// lockDir locks the directory, or returns ErrInUse with the process that has locked it. The
// kernel releases the lock when this process ends.
func lockDir(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock postgres directory: %w", err)
	}
	err = hostos.Lock(f)
	if errors.Is(err, hostos.ErrLocked) {
		holder, _ := io.ReadAll(io.LimitReader(f, 32))
		_ = f.Close()
		return nil, fmt.Errorf("%s: %w (process %s)", filepath.Dir(path), ErrInUse, strings.TrimSpace(string(holder)))
	}
	if err == nil {
		err = errors.Join(f.Truncate(0), writeAt(f, strconv.Itoa(os.Getpid())+"\n"))
	}
	if err != nil {
		return nil, fmt.Errorf("lock postgres directory: %w", errors.Join(err, f.Close()))
	}
	return f, nil
}

func writeAt(f *os.File, s string) error {
	_, err := f.WriteAt([]byte(s), 0)
	return err
}

func (s *Server) removeFresh(ctx context.Context) error {
	if err := stopOld(ctx, s.layout.fresh, s.log); err != nil { // a killed pg_upgrade leaves its server
		return err
	}
	return os.RemoveAll(s.layout.fresh)
}

// rename renames a directory durably. It fails if the new name exists.
func rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	d, err := os.Open(filepath.Dir(to))
	if err != nil {
		return err
	}
	defer func() { _ = d.Close() }()
	return d.Sync()
}

// socketName is the name of the server's socket.
const socketName = ".s.PGSQL.5432"

// makeSocketDir creates the directory of the socket: run/, or one below /tmp if the path of run/
// is too long, would be read as a list, or if the runner has no access to it. The path of the latter is stored in a
// file and reused, so that connection strings stay valid after a restart.
func (s *Server) makeSocketDir() (string, error) {
	socket := filepath.Join(s.layout.run, socketName)
	pathIsUsable := len(socket) <= hostos.MaxSocketPath && !strings.Contains(socket, ",")
	if s.runner.hasAccess(s.layout.dir) && pathIsUsable {
		return s.layout.run, s.runner.mkdir(s.layout.run)
	}
	dir, ok := s.storedSocketDir()
	if ok {
		// It may exist after a crash. If it belongs to another user, this fails.
		if err := os.RemoveAll(dir); err != nil || os.Mkdir(dir, 0o700) != nil {
			ok = false
		}
	}
	if !ok {
		var err error
		if dir, err = os.MkdirTemp(shortDir, s.socketPrefix()); err != nil {
			return "", fmt.Errorf("directory for the socket: %w", err)
		}
	}
	if err := s.runner.mkdir(dir); err != nil {
		return "", fmt.Errorf("directory for the socket: %w", err)
	}
	return dir, atomicfile.Replace(s.layout.socket, []byte(dir), 0o600)
}

const (
	shortDir    = "/tmp"
	shortPrefix = "smeshery-pg-"
)

// socketPrefix begins the name of the directory below /tmp. It differs for a copy of the server's directory, which must
// not take the socket of its original: the clients of the original would then write to both databases.
func (s *Server) socketPrefix() string {
	var inode hostos.Inode
	if info, err := os.Stat(s.layout.dir); err == nil {
		inode, _ = hostos.InodeOf(info)
	}
	return fmt.Sprintf("%s%x-%x-", shortPrefix, inode.Device, inode.Number)
}

// storedSocketDir returns the directory below /tmp that the last server of this directory used.
func (s *Server) storedSocketDir() (string, bool) {
	b, err := os.ReadFile(s.layout.socket)
	if err != nil {
		return "", false
	}
	dir := string(b)
	return dir, filepath.Dir(dir) == shortDir && strings.HasPrefix(filepath.Base(dir), s.socketPrefix())
}

// Running returns the URL of the database of a server that another process has started with the same Config.
func Running(cfg Config) (url string, err error) {
	if cfg, err = cfg.withDefaults(); err != nil {
		return "", err
	}
	s := &Server{layout: layoutOf(cfg.Dir)}
	stored, ok := s.storedSocketDir()
	if _, err := os.Stat(filepath.Join(s.layout.run, socketName)); err == nil || !ok {
		return urlOf(s.layout.run, cfg.Database), nil
	}
	return urlOf(stored, cfg.Database), nil
}

func (s *Server) removeSocketDir() {
	if dir, ok := s.storedSocketDir(); ok && dir == s.socket {
		_ = os.RemoveAll(dir)
	}
}

const pidName = "postmaster.pid"

// pidFile returns the process id in a lock file of the server.
func pidFile(path string) (int, bool) {
	b, err := os.ReadFile(path)
	if err != nil {
		return 0, false
	}
	line, _, _ := strings.Cut(string(b), "\n")
	pid, err := strconv.Atoi(strings.TrimSpace(line))
	return pid, err == nil && pid > 1
}

// stopOld stops the processes of an earlier server. The caller has locked the directory, so that
// the smeshery process that started them has ended.
func stopOld(ctx context.Context, dataDir string, log *slog.Logger) error {
	escalation := []struct {
		signal syscall.Signal
		wait   time.Duration
	}{
		{syscall.SIGINT, 30 * time.Second}, {syscall.SIGQUIT, 10 * time.Second}, {syscall.SIGKILL, 10 * time.Second},
	}
	for _, step := range escalation {
		pids := serverProcesses(dataDir)
		if len(pids) == 0 {
			return nil
		}
		main, ok := pidFile(filepath.Join(dataDir, pidName))
		mainIsRunning := ok && slices.Contains(pids, main)
		if mainIsRunning && step.signal != syscall.SIGKILL {
			pids = []int{main} // it stops the others
		}
		log.Warn("stopping orphaned postgres", "pids", pids, "signal", step.signal.String())
		for _, pid := range pids {
			if err := hostos.Kill(pid, step.signal); errors.Is(err, syscall.EPERM) {
				return fmt.Errorf("orphaned postgres (process %d) belongs to another user; stop it first", pid)
			}
		}
		if err := waitGone(ctx, dataDir, step.wait); err != nil {
			return err
		}
	}
	if pids := serverProcesses(dataDir); len(pids) > 0 {
		return fmt.Errorf("orphaned postgres processes %v do not stop", pids)
	}
	return nil
}

func waitGone(ctx context.Context, dataDir string, limit time.Duration) error {
	deadline := time.Now().Add(limit)
	for len(serverProcesses(dataDir)) > 0 && time.Now().Before(deadline) {
		if actor.Sleep(ctx, 20*time.Millisecond) != nil {
			return context.Cause(ctx)
		}
	}
	return nil
}
