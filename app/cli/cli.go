package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/internal/platform/heap"
)

// Main runs the program and returns its exit code.
func Main(args []string, stdout, stderr *os.File) int {
	heap.Tune()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal kills the process
	if isKubectl(args) {
		cancelOnDisconnect(stop)
	}
	return run(ctx, terminal.New(stdout, stderr), args)
}

// run runs the command that the arguments name.
func run(ctx context.Context, ui *terminal.UI, args []string) int {
	c, err := execute(ctx, ui, args)
	ui.FlushLog()
	var usage command.UsageError
	var code command.ExitCode
	name := c.CommandPath()
	switch {
	case err == nil:
		return command.ExitOK
	case errors.As(err, &code):
		return int(code)
	case errors.As(err, &usage):
		fmt.Fprintf(ui.Stderr, "%s: %v; see %s --help\n", name, err, name)
	case ctx.Err() != nil && errors.Is(err, coins.ErrUncertain): // the usual advice would pay twice
		fmt.Fprintf(ui.Stderr, "%s: interrupted: %v\n", name, err)
		return command.ExitInterrupted
	case ctx.Err() != nil:
		fmt.Fprintf(ui.Stderr, "%s: interrupted; run the same command again to resume\n", name)
		return command.ExitInterrupted
	default:
		fmt.Fprintf(ui.Stderr, "%s: %v\n", name, err)
	}
	return command.ExitError
}

// execute returns the command that has run, and its result.
func execute(ctx context.Context, ui *terminal.UI, args []string) (*cobra.Command, error) {
	root := rootCommand(ui)
	if isKubectl(args) {
		return executeForKubectl(ctx, root, args[1], args[2:])
	}
	args, err := withRunCommand(root, args)
	if err != nil {
		return root, err
	}
	return executeChecked(ctx, root, withTwoDashes(root, args))
}
