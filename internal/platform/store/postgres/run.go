package postgres

import (
	"bytes"
	"context"
	"os/exec"
	"runtime"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// runCommand runs cmd and returns its output. It terminates cmd when ctx ends. The thread is
// locked for the reason in launch.
func runCommand(ctx context.Context, cmd *exec.Cmd) (string, error) {
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	var thread actor.Group
	thread.Go(func() error {
		runtime.LockOSThread()
		if err := cmd.Start(); err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { _ = hostos.Kill(-cmd.Process.Pid, syscall.SIGTERM) })()
		return cmd.Wait()
	})
	err := thread.Wait()
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return out.String(), err
}
