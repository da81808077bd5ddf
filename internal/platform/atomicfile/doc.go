// Package atomicfile writes files whole or not at all: into a temporary file beside the
// target, which is synced and then renamed to the target. A disk that is full, a crash
// or a power failure leaves the old file or none, never an empty or cut one.
//
// All small files in this repository are written by this package (internal/testutil/lint checks
// it). Files that grow, such as logs and PoST data, are written in place by packages
// that can continue them.
package atomicfile
