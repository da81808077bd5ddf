package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/logfile"
)

// Process is a supervised program.
type Process struct {
	Name string
	Path string
	Args []string
	// Log is the file for its output, which is rotated.
	Log string

	pid atomic.Int64
}

// PID is the current process id; 0 while the program is not running.
func (p *Process) PID() int { return int(p.pid.Load()) }

// stopTimeout is the time from SIGTERM to SIGKILL.
const stopTimeout = 4 * time.Second

// Supervise runs the program, and restarts it when it exits, until ctx ends. It calls notify
// for each exit.
func (p *Process) Supervise(ctx context.Context, notify func(format string, args ...any)) {
	backoff := actor.Backoff{Initial: 2 * time.Second, Max: 30 * time.Second, ResetAfter: time.Minute}
	actor.Supervisor{Backoff: backoff}.Supervise(ctx, p.Name, func(ctx context.Context) error {
		err := cmp.Or(p.run(ctx), errors.New("exit status 0"))
		if ctx.Err() == nil {
			notify("%s exited (%v); restarting it; its log is %s", p.Name, err, p.Log)
		}
		return err
	})
}

// run runs the program once. The kernel kills it when the thread that started it exits
// (Pdeathsig), so that thread is locked.
func (p *Process) run(ctx context.Context) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := os.MkdirAll(filepath.Dir(p.Log), 0o700); err != nil {
		return err
	}
	log, err := logfile.Open(p.Log, logfile.Output)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	cmd := exec.CommandContext(ctx, p.Path, p.Args...)
	cmd.Stdout = log
	cmd.Stderr = log
	killWithParent(cmd)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopTimeout
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	p.pid.Store(int64(cmd.Process.Pid))
	defer p.pid.Store(0)
	return cmd.Wait()
}
