// Package heaptest measures the memory that code under test allocates, with the same result on every machine.
//
// The runtime counts allocations only for the whole process. A test that measures must therefore not run in parallel
// with others.
package heaptest
