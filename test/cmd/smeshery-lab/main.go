// Command smeshery-lab measures and checks the program smeshery. It is for developers, and is not released.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/platform/heap"
)

// errFailed ends a command whose report shows a failure.
var errFailed = errors.New("the report has a failure")

func main() { os.Exit(run()) }

// run returns the exit code, which has the same meanings as in smeshery.
func run() int {
	heap.Tune()
	// The measured nodes would inherit these, and so not run with their defaults.
	for _, name := range []string{"GOGC", "GOMEMLIMIT"} {
		_ = os.Unsetenv(name) // it fails only for a malformed name
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal kills the process
	root := &cobra.Command{
		Use: "smeshery-lab", Long: "Measures and checks the program smeshery.", SilenceErrors: true, SilenceUsage: true,
	}
	root.CompletionOptions.DisableDefaultCmd = true
	program := root.PersistentFlags().String("smeshery", "bin/smeshery", "`file` of the smeshery program")
	root.AddCommand(identitiesCommand(program), callsCommand(program))
	root.AddCommand(benchCommand(program), syncCommand(program), proofsCommand(program),
		interopCommand(program))
	c, err := root.ExecuteContextC(ctx)
	switch {
	case ctx.Err() != nil:
		fmt.Fprintf(os.Stderr, "%s: interrupted\n", c.CommandPath())
		return 130
	case errors.Is(err, errFailed):
		return 1
	case err != nil:
		fmt.Fprintf(os.Stderr, "%s: %v\n", c.CommandPath(), err)
		return 2
	}
	return 0
}

// executable returns the absolute path of the program that a flag names.
func executable(flag, file string) (string, error) {
	path, err := filepath.Abs(file)
	if err == nil {
		_, err = exec.LookPath(path)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	return path, nil
}

// progress returns a function that prints a line to stderr, with the time since this call.
func progress() func(format string, args ...any) {
	began := time.Now()
	return func(format string, args ...any) {
		fmt.Fprintf(os.Stderr, "%7.1fs  %s\n", time.Since(began).Seconds(), fmt.Sprintf(format, args...))
	}
}
