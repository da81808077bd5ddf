// Package cli is the command line of smeshery.
//
// Each command is a function that returns a cobra.Command with its flags. Commands that
// accept all settings of a node are made by configured. The help takes its examples from
// examples.txt, and a command with the flag --json also gets --output.
//
// Exit codes: 0 success, 1 a check failed (such as differences in a replay), 2 an error
// (usage, input, environment), 130 interrupted.
package cli
