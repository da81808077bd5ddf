// Package tutorials follows the pages of docs/tutorials as a reader does. It runs each block of commands in a terminal
// of 80 by 24 in the root of the repository, and compares the output with the block of text that follows it.
//
// The first line of a block says what it is:
//
//	sh             commands that must succeed. Later commands have the variables that they export
//	sh fails       commands that must fail
//	sh repeat      commands that are repeated until they have the output
//	sh terminal=1  a command that keeps running, in a new terminal of that number
//	sh untested    commands that cannot run here; the variable untested lists them with the reason
//	text           the output of the commands before it
//	text ctrl-c=1  the output of that terminal's command, which must end when Ctrl-C is pressed
//
// The output must have the printed lines in their order, and may have more. Blanks do not have to line up, "…" stands
// for any text, and the word N for a number above zero.
package tutorials
