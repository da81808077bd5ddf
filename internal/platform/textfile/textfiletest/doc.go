// Package textfiletest saves a text in the ways in which editors and shells do.
package textfiletest
