// Package soak runs a standalone node for 200 short epochs, with several identities, payments and clients. It reports
// how the heap and each table have grown, and fails if the heap, the goroutines or the open files keep growing.
//
// With -artifacts, it keeps the heap profile of each tenth epoch. This command shows what was allocated between two
// profiles, and is still in use:
//
//	go tool pprof -top -diff_base heap-100.pprof heap-200.pprof
package soak
