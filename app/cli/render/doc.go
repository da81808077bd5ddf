// Package render writes the replies of a node as text. The columns of each list are chosen for a terminal of 80
// columns. Scripts read all columns by their positions, so a new column goes to the end.
package render
