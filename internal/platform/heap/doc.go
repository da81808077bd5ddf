// Package heap limits the garbage that Go's collector lets a large process accumulate.
//
// By default the heap grows to twice its live size between two collections. That pays where a
// collection has to read the whole heap. Most of a node's heap is tables without pointers, which it
// does not read: doubling them would waste gigabytes and save no time (docs/design/scale.md).
package heap
