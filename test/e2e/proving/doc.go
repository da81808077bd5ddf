// Package proving tests the work on PoST data with real processes: killed workers, slow disks, remote post-services,
// and attacks on the directories. `make e2e SUITE=proving` runs it.
package proving
