package harness

import (
	"cmp"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// Process is a child process that is not restarted.
type Process struct {
	cmd  *exec.Cmd
	done chan struct{}
	err  error // valid after done
}

// Start starts a command. Its process is killed when the test ends, and when the process of the tests dies.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	cmd.Env = append(cmd.Environ(), watchRaces(t))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	p := &Process{cmd: cmd, done: make(chan struct{})}
	started := make(chan error)
	go func() {
		defer close(p.done)
		runtime.LockOSThread() // the kernel sends Pdeathsig when the thread ends that started the process
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		started <- err
		if err == nil {
			p.err = cmd.Wait()
		}
	}()
	require.NoError(t, <-started)
	t.Cleanup(func() { _ = p.Kill() })
	return p
}

// Done returns a channel that is closed when the process has exited.
func (p *Process) Done() <-chan struct{} { return p.done }

// Wait waits for the exit, and returns nil if its status is 0.
func (p *Process) Wait() error {
	<-p.done
	return p.err
}

// Kill sends SIGKILL, and waits for the exit. It returns an error if the process had exited before.
func (p *Process) Kill() error { return p.end(os.Kill) }

// Interrupt sends SIGINT, waits for the exit, and returns nil if its status is 0.
func (p *Process) Interrupt() error { return cmp.Or(p.end(os.Interrupt), p.Wait()) }

func (p *Process) end(signal os.Signal) error {
	err := p.cmd.Process.Signal(signal)
	<-p.done
	return err
}

func (p *Process) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}
