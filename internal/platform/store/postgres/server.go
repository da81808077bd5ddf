package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/logfile"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Dir is the name of the server's directory inside a node's data directory.
const Dir = "postgres"

// Server is a running private server.
type Server struct {
	cfg      Config
	layout   layout
	runner   runner
	lock     *os.File
	socket   string
	pid      int
	done     chan struct{}
	err      error // of the exit; read after done
	detached bool
	log      *slog.Logger
}

// layout has the paths of the files in Config.Dir.
type layout struct {
	dir, data, fresh, old, run, lock, log, socket, templates string
}

func layoutOf(dir string) layout {
	in := func(name string) string { return filepath.Join(dir, name) }
	return layout{
		dir, in("data"), in("data.new"), in("data.old"), in("run"), in("lock"), in("log"), in("socket"), in("initdb"),
	}
}

// Start starts the server, creates the database if it does not exist, and returns when it accepts
// connections. This may take long after a crash; ctx is the limit. The error is ErrInUse,
// ErrNotInstalled, ErrUnreadable, or has the end of the server's log.
func Start(ctx context.Context, cfg Config) (*Server, error) {
	s, err := open(cfg)
	if err != nil {
		return nil, err
	}
	if err := s.start(ctx); err != nil {
		s.Stop(context.Background())
		return nil, fmt.Errorf("start postgres in %s: %w", s.cfg.Dir, err)
	}
	if err := s.removeFresh(ctx); err != nil { // only now is data/ known to work
		s.log.Warn("removing the copy of an interrupted upgrade failed", telemetry.KeyErr, err)
	}
	return s, nil
}

// open locks the directory.
func open(cfg Config) (*Server, error) {
	clearEnvironment()
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	s := &Server{cfg: cfg, layout: layoutOf(cfg.Dir), log: cfg.Log, detached: cfg.WhileLocked != ""}
	if err := os.MkdirAll(cfg.Dir, 0o711); err != nil {
		return nil, fmt.Errorf("postgres directory: %w", err)
	}
	if s.runner, err = chooseRunner(s.layout.data); err != nil {
		return nil, err
	}
	s.lock, err = lockDir(s.layout.lock)
	return s, err
}

func (s *Server) start(ctx context.Context) (err error) {
	if s.runner.dropsRoot {
		if err := os.Chmod(s.layout.dir, 0o711); err != nil {
			return err
		}
	}
	bin, err := s.prepareData(ctx)
	if err != nil {
		return err
	}
	if s.socket, err = s.makeSocketDir(); err != nil {
		return err
	}
	if err := s.launch(bin); err != nil {
		return err
	}
	if err := s.waitReady(ctx, "postgres"); err != nil {
		return err
	}
	if err := s.setUp(ctx); err != nil {
		return err
	}
	return s.waitReady(ctx, s.cfg.Database)
}

// prepareData creates or repairs data/, and returns the directory of its programs.
func (s *Server) prepareData(ctx context.Context) (bin string, err error) {
	// Where a server has run, an empty data/ may be the mount point of its volume.
	neverStarted := absent(s.layout.log) && absent(s.layout.run) && absent(s.layout.socket)
	if neverStarted {
		_ = syscall.Rmdir(s.layout.data) // fails unless it is empty
	}
	major, err := s.layout.dataMajor()
	if err != nil {
		return "", err
	}
	if bin = s.cfg.BinDir; bin == "" {
		if bin, err = FindBinDir(ctx, major); err != nil {
			return "", err
		}
	} else if !hasAllPrograms(bin) {
		return "", fmt.Errorf("%s: %w", bin, ErrNotInstalled)
	}
	if major != 0 {
		err = stopOld(ctx, s.layout.data, s.log)
	} else if err = s.initialize(ctx, bin); err == nil {
		s.log.Info("creating database", "dir", s.layout.dir)
		err = rename(s.layout.fresh, s.layout.data)
	}
	if err != nil {
		return "", err
	}
	return bin, s.repair(major)
}

// launch starts the server program. The kernel sends the parent-death signal when the thread that
// started it ends, so the thread is locked until the server exits.
func (s *Server) launch(bin string) error {
	cmd, closer, err := s.command(s.layout.data, func(dataDir string) []string {
		argv := append([]string{filepath.Join(bin, "postgres")}, arguments(dataDir, s.socket, s.cfg.Settings)...)
		if s.detached {
			argv = append([]string{"/bin/sh", "-c", untilUnlocked, s.cfg.WhileLocked}, argv...)
		}
		return argv
	})
	if err != nil {
		return err
	}
	out, err := s.openLog()
	if err != nil {
		return errors.Join(err, closer.Close())
	}
	// Backends that outlive a killed server still have the pipe to the log.
	cmd.Stdout = out
	cmd.Stderr = out
	cmd.WaitDelay = time.Second
	started := make(chan error)
	s.done = make(chan struct{})
	actor.Detach(func() error {
		runtime.LockOSThread()
		defer func() { _ = out.Close() }()
		err := cmd.Start()
		_ = closer.Close() // the server has its own copy
		started <- err
		if err != nil {
			return err
		}
		if err := cmd.Wait(); !errors.Is(err, exec.ErrWaitDelay) {
			return err
		}
		return nil
	}, func(err error) {
		s.err = err
		close(s.done)
	})
	if err := <-started; err != nil {
		return err
	}
	s.pid = cmd.Process.Pid
	return nil
}

// untilUnlocked runs the server until it can lock the file $0. It holds the lock until the server
// has stopped.
const untilUnlocked = `"$@" &
server=$!
flock -x "$0" sh -c 'kill -QUIT $0; while kill -0 $0; do sleep 0.05; done' $server &
watcher=$!
wait $server
kill $watcher`

// command returns a command that runs as the runner, with a directory as an argument. If the
// runner has no access to its path, or a shell would misread it, the command receives it as file descriptor 3.
func (s *Server) command(dir string, argv func(dir string) []string) (*exec.Cmd, io.Closer, error) {
	var extra []*os.File
	var closer io.Closer = io.NopCloser(nil)
	if !s.runner.hasAccess(dir) || strings.ContainsAny(dir, "\"'`$\\\r\n") {
		f, err := os.Open(dir)
		if err != nil {
			return nil, nil, err
		}
		extra = []*os.File{f}
		closer = f
		dir = "/proc/self/fd/3"
	}
	args := argv(dir)
	//nolint:noctx // the server runs longer than the context of Start; runCommand handles the context of initdb
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = "/"
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C", "TZ=UTC"}
	cmd.ExtraFiles = extra
	prepare(cmd, s.runner, s.detached)
	return cmd, closer, nil
}

// URL returns the connection string of a database, for the superuser.
func (s *Server) URL(database string) string { return urlOf(s.socket, database) }

func urlOf(socket, database string) string {
	q := url.Values{"host": {socket}, "user": {superuser}}
	// Clients of Postgres do not read + as a space.
	return "postgres:///" + url.PathEscape(database) + "?" + strings.ReplaceAll(q.Encode(), "+", "%20")
}

// Database returns the name of the database.
func (s *Server) Database() string { return s.cfg.Database }

// SocketDir returns the directory of the server's socket.
func (s *Server) SocketDir() string { return s.socket }

// PID returns the id of the server's first process, which is the parent of all others.
func (s *Server) PID() int { return s.pid }

// Done returns a channel that is closed when the server has exited.
func (s *Server) Done() <-chan struct{} { return s.done }

// Err returns the error of the server's exit; nil before Done, and after Stop.
func (s *Server) Err() error {
	select {
	case <-s.done:
		if s.err != nil {
			return fmt.Errorf("postgres exited: %w: %s", s.err, tail(s.layout.log))
		}
	default:
	}
	return nil
}

// Stop stops the server and unlocks the directory. It aborts open transactions, and flushes
// committed ones; if ctx ends first, the server recovers them at its next start. With
// Config.WhileLocked it only unlocks the directory.
func (s *Server) Stop(ctx context.Context) {
	defer s.unlock()
	s.terminate(ctx)
}

func (s *Server) terminate(ctx context.Context) {
	if s.detached || s.pid == 0 {
		return
	}
	select {
	case <-s.done: // another process may have its pid by now
		return
	default:
	}
	_ = hostos.Kill(s.pid, syscall.SIGINT)
	select {
	case <-s.done:
	case <-ctx.Done():
		_ = hostos.Kill(s.pid, syscall.SIGQUIT)
		select {
		case <-s.done:
		case <-time.After(10 * time.Second):
			_ = hostos.Kill(s.pid, syscall.SIGKILL)
			<-s.done
		}
	}
	s.removeSocketDir()
}

func (s *Server) unlock() {
	if err := hostos.Release(s.lock); err != nil && !errors.Is(err, os.ErrClosed) {
		s.log.Error("unlocking the postgres directory failed", "dir", s.layout.dir, telemetry.KeyErr, err)
	}
}

// probe opens a new connection.
func (s *Server) probe(ctx context.Context, database string) error {
	conn, err := pgx.Connect(ctx, s.URL(database))
	if err != nil {
		return err
	}
	return conn.Close(ctx)
}

// readyLimit bounds the wait for a server that does not say that it recovers.
const readyLimit = 5 * time.Minute

// waitReady waits until a database accepts connections. Only a recovery may take any time.
func (s *Server) waitReady(ctx context.Context, database string) error {
	for since := time.Now(); ; {
		last := s.probe(ctx, database)
		switch refusal, refused := errors.AsType[*pgconn.PgError](last); {
		case last == nil:
			return nil
		case refused && strings.HasPrefix(refusal.Code, "57"): // it starts, recovers or exits
			since = time.Now()
		case refused && refusal.Code != "53300", time.Since(since) > readyLimit: // 53300: too many connections
			return fmt.Errorf("%w: %s", last, tail(s.layout.log))
		}
		select {
		case <-s.done:
			return fmt.Errorf("the server exited: %w: %s", s.err, tail(s.layout.log))
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), last)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// setUp configures the running server, and creates the database.
func (s *Server) setUp(ctx context.Context) error {
	conn, err := pgx.Connect(ctx, s.URL("postgres"))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	if err := compressWAL(ctx, conn); err != nil {
		return err
	}
	var exists bool
	err = conn.QueryRow(ctx, statement("has_database"), s.cfg.Database).Scan(&exists)
	if err != nil || exists {
		return err
	}
	_, err = conn.Exec(ctx, "CREATE DATABASE "+pgx.Identifier{s.cfg.Database}.Sanitize())
	return err
}

// openLog opens the log for appending. A server that outlives this process cannot write through it, so its log is
// not rotated.
func (s *Server) openLog() (io.WriteCloser, error) {
	if s.detached {
		return os.OpenFile(s.layout.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	}
	return logfile.Open(s.layout.log, logfile.Output)
}

// routineLines matches what Postgres logs after any failure, also for each client that it refuses meanwhile.
var routineLines = regexp.MustCompile(
	`database system is |Consistent recovery state|terminating any other|shutting down due to`)

// tail returns the last lines of the log in one line, for errors.
func tail(path string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return "no log"
	}
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	lines = slices.DeleteFunc(lines, routineLines.MatchString)
	return strings.Join(lines[max(0, len(lines)-6):], " | ")
}
