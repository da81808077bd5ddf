package command

import (
	"fmt"

	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Exit codes.
const (
	ExitOK          = 0
	ExitCheckFailed = 1
	ExitError       = 2
	ExitInterrupted = 130
)

// ExitCode ends a command that has printed its result.
type ExitCode int

func (c ExitCode) Error() string { return fmt.Sprint("exit code ", int(c)) }

// ErrCheckFailed ends a command that has printed what its check has found.
var ErrCheckFailed error = ExitCode(ExitCheckFailed)

// Verdict returns the result of a command that has printed the outcome of a check. err is the error of that printing.
func Verdict(passed bool, err error) error {
	if err == nil && !passed {
		return ErrCheckFailed
	}
	return err
}

// UsageError marks errors after which --help is mentioned.
type UsageError struct{ error }

// Usage marks an error as a mistake in the command line.
func Usage(err error) error { return UsageError{error: err} }

// Usagef is Usage for a new error.
func Usagef(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

// Finished returns the result of a command that has run until it was interrupted, or until it failed.
func Finished(ui *terminal.UI, err error) error {
	if err != nil {
		return err
	}
	fmt.Fprintln(ui.Stdout, "stopped; run the same command again to resume")
	return nil
}
