// Package batcher handles the items of concurrent callers together, for example with one statement.
//
// A batch runs in the goroutine of one caller, under that caller's context. So no goroutine outlives
// its callers, and a panic reaches the supervisor of exactly one of them. If that caller's context
// ends, a waiting caller takes over.
//
// The turn is the right to run a batch. A caller takes it by sending to that channel.
package batcher
