package postgres

import (
	"bytes"
	"context"
	"os/exec"
	"runtime"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// runCommand runs cmd and returns its output. It terminates cmd when ctx ends. The thread is
// locked for the reason in launch.
func runCommand(ctx context.Context, cmd *exec.Cmd) (string, error) {
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		err := cmd.Start()
		if err == nil {
			stop := context.AfterFunc(ctx, func() { _ = hostos.Kill(-cmd.Process.Pid, syscall.SIGTERM) })
			err = cmd.Wait()
			stop()
		}
		done <- err
	}()
	err := <-done
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return out.String(), err
}
