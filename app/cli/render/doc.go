// Package render writes the replies of a node as text. Tabs separate the cells of a line, which a terminal.Table
// aligns.
package render
