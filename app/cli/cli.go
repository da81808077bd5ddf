package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/coins"
	"github.com/smeshery/smeshery/internal/platform/heap"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// Exit codes.
const (
	exitOK          = 0
	exitDifferent   = 1
	exitError       = 2
	exitInterrupted = 130
)

// exitCode ends a command that has printed its result.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprint("exit code ", int(c)) }

// verdict returns the result of a command that has checked something, and has printed that with the error err.
func verdict(passed bool, err error) error {
	if err == nil && !passed {
		return exitCode(exitDifferent)
	}
	return err
}

// env is the environment of a command.
type env struct {
	stdout, stderr io.Writer
	// terminal: stderr is a terminal.
	terminal bool
	// args are the command's arguments, including flags.
	args []string
	// wide: tables have all columns, also on a terminal.
	wide bool
}

// Main runs the program and returns its exit code.
func Main(args []string, stdout, stderr *os.File) int {
	heap.Tune()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal kills the process
	return run(ctx, &env{stdout: stdout, stderr: stderr, terminal: isTerminal(stderr)}, args)
}

// errUsage marks errors after which --help is mentioned.
type errUsage struct{ error }

func usagef(format string, args ...any) error { return errUsage{fmt.Errorf(format, args...)} }

// run runs the command that the arguments name.
func run(ctx context.Context, e *env, args []string) int {
	c, err := execute(ctx, e, args)
	var usage errUsage
	var code exitCode
	switch name := c.CommandPath(); {
	case err == nil:
		return exitOK
	case errors.As(err, &code):
		return int(code)
	case errors.As(err, &usage):
		fmt.Fprintf(e.stderr, "%s: %v; see %s --help\n", name, err, name)
	case ctx.Err() != nil && errors.Is(err, coins.ErrUncertain): // the usual advice would pay twice
		fmt.Fprintf(e.stderr, "%s: interrupted: %v\n", name, err)
		return exitInterrupted
	case ctx.Err() != nil:
		fmt.Fprintf(e.stderr, "%s: interrupted; run the same command again to resume\n", name)
		return exitInterrupted
	default:
		fmt.Fprintf(e.stderr, "%s: %v\n", name, err)
	}
	return exitError
}

// execute returns the command that has run, and its result.
func execute(ctx context.Context, e *env, args []string) (*cobra.Command, error) {
	root := rootCommand(e)
	args, err := withRunCommand(root, withTwoDashes(root, args))
	if err != nil {
		return root, err
	}
	root.SetArgs(args)
	_, e.args, _ = root.Find(args)
	return root.ExecuteContextC(ctx)
}

// logger returns a logger to stderr.
func logger(e *env, level slog.Level) *slog.Logger {
	cfg := telemetry.DefaultLogConfig()
	cfg.Level = level
	return telemetry.NewLogger(e.stderr, cfg)
}

func isTerminal(f *os.File) bool {
	st, err := f.Stat()
	return err == nil && st.Mode()&os.ModeCharDevice != 0 && os.Getenv("TERM") != "dumb" && os.Getenv("TERM") != ""
}

func versionCommand(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "version", Short: "print the version", Long: "Prints the release and the commit that it was built from.",
	}
	asJSON := jsonFlag(c.Flags())
	return withRun(c, func(context.Context) error {
		if build := version.Get(); *asJSON {
			return printJSON(e, object{"version": build.Version, "commit": build.Commit})
		}
		fmt.Fprint(e.stdout, versionText())
		return nil
	})
}

func versionText() string {
	build := version.Get()
	return fmt.Sprintf("smeshery %s\ncommit %s\n", build.Version, build.Commit)
}
