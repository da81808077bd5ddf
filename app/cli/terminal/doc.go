// Package terminal prints the output of commands, and asks their questions.
//
// A UI has the streams of a command. Results go to Stdout; warnings and questions go to Stderr. A Table collects lines
// whose cells are separated by tabs, and Lists, which have a header. The columns of each List are chosen for a terminal
// of 80 columns; the others are Wide, and need -o wide. On a terminal long cells are wrapped, but never within a quoted
// command. A script always gets all columns, and one whole line for a row.
package terminal
