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

// runCommand runs cmd and returns its output. It terminates the process group of cmd when ctx ends.
func runCommand(ctx context.Context, cmd *exec.Cmd) (string, error) {
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	var thread actor.Group
	thread.Go(func() error {
		// The kernel sends the child its parent-death signal when the thread that started it ends, so this goroutine
		// keeps its thread until the child has exited. Go discards the thread afterwards.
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
