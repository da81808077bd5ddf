// Package checkpointtest reads small checkpoints into memory, for tests.
package checkpointtest
