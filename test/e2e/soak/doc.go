// Package soak runs a standalone node for 200 short epochs, with several identities, payments and clients. It reports
// how the heap and each table have grown. It fails if the goroutines, the open files, or the heap outside of bounded
// caches and buffers keep growing.
//
// With -artifacts, it keeps the heap profile of each tenth epoch. This command shows what was allocated between two
// profiles, and is still in use:
//
//	go tool pprof -top -diff_base heap-100.pprof heap-200.pprof
package soak
