// Package sourcetest creates sources for tests: databases with the content of recordings, and
// altered recordings.
package sourcetest
