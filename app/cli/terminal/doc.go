// Package terminal prints the output of commands, and asks their questions.
//
// A UI has the streams of a command. Results go to Stdout; warnings and questions go to Stderr. A Table collects lines
// whose cells are separated by tabs. On a terminal it is fitted to the width: long cells are wrapped, then minor
// columns are left out, and at last each row becomes a list. A script always gets one whole line for a row.
package terminal
