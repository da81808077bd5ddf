package diskwatch

import (
	"context"
	"errors"
	"os/exec"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const healthTimeout = time.Minute

// Bits of the exit status of smartctl.
const (
	smartNoAnswer = 1<<0 | 1<<1 // it could not open the drive, or the drive sleeps
	smartFailing  = 1 << 3
)

// IsFailing runs the SMART health check of a drive, such as sda. The error is exec.ErrNotFound without smartctl.
// It does not wake a drive that sleeps.
func IsFailing(ctx context.Context, drive string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, "smartctl", "--health", "--nocheck=standby", "/dev/"+drive)
	// A process that waits for a dead drive cannot be killed, so it is not waited for.
	ended := make(chan error, 1)
	actor.Detach(command.Run, func(err error) { ended <- err })
	select {
	case <-ctx.Done():
		return false, context.Cause(ctx)
	case err := <-ended:
		exit, ok := errors.AsType[*exec.ExitError](err)
		if !ok || exit.ExitCode()&smartNoAnswer != 0 {
			return false, err
		}
		return exit.ExitCode()&smartFailing != 0, nil
	}
}
