// Package historytest creates sources for tests: databases with the content of recordings, and
// altered recordings.
package historytest
