// Package command has the conventions of all commands: how they take arguments, lay out their help, and end.
//
// A command ends by returning an error. An ExitCode prints nothing more, and a UsageError also points to --help. The
// exit codes are 0 for success, 1 if a check has failed, 2 for an error, and 130 after an interruption.
// A command with the flag --json also gets --output.
package command
