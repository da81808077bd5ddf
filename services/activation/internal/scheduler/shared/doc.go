// Package shared has work that many identities need and one of them does: a Value that is fetched
// once, and a wait of Sleepers. First is for work that several servers can do, and one is enough.
// An Activity lets one kind of work wait for another.
//
// The work runs in the goroutine of one caller, under that caller's context. So no goroutine
// outlives its callers, the deadline of a caller ends work that hangs, and a panic reaches the
// supervisor of exactly one identity. If the caller's context ends, a waiting caller takes over.
//
// A flight is one fetch of a Value, whose result all concurrent callers share. The caller that fetches holds its lock.
package shared
