// Package hugepage allocates large tables that are read at random places.
//
// With pages of 4 KiB, nearly each such read also misses the processor's cache of addresses (the TLB), and each page
// costs a fault when it is first written. Many Linux systems give huge pages only to memory that asks for them.
//
// It is only a hint: the memory belongs to Go's heap, and behaves the same on a system without huge pages.
package hugepage
