package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
)

// Process is a supervised program.
type Process struct {
	Name string
	Path string
	Args []string
	// Log is the file for its output.
	Log string

	pid atomic.Int64
}

// PID is the current process id; 0 while the program is not running.
func (p *Process) PID() int { return int(p.pid.Load()) }

const (
	initialBackoff = time.Second
	maxBackoff     = 30 * time.Second
	resetAfter     = time.Minute     // a run of this length resets the backoff
	stopTimeout    = 4 * time.Second // from SIGTERM to SIGKILL
)

// Supervise runs the program, and restarts it when it exits, until ctx ends. It calls notify
// for each exit.
func (p *Process) Supervise(ctx context.Context, notify func(format string, args ...any)) {
	backoff := initialBackoff
	for {
		began := time.Now()
		err := p.run(ctx)
		if ctx.Err() != nil {
			return
		}
		if time.Since(began) > resetAfter {
			backoff = initialBackoff
		}
		notify("%s exited (%v); restarting it; its log is %s", p.Name, err, p.Log)
		select {
		case <-ctx.Done():
			return
		case <-time.After(backoff):
		}
		backoff = min(2*backoff, maxBackoff)
	}
}

// run runs the program once. The kernel kills it when the thread that started it exits
// (Pdeathsig), so that thread is locked.
func (p *Process) run(ctx context.Context) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := os.MkdirAll(filepath.Dir(p.Log), 0o700); err != nil {
		return err
	}
	log, err := os.OpenFile(p.Log, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	cmd := exec.CommandContext(ctx, p.Path, p.Args...)
	cmd.Stdout, cmd.Stderr = log, log
	bind(cmd)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopTimeout
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	p.pid.Store(int64(cmd.Process.Pid))
	defer p.pid.Store(0)
	return cmd.Wait()
}
