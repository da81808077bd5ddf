// Package progress shows how far a long command has come. Its work has named steps, and each step counts items.
package progress
