// Package farm runs the accidents and commands of package inventorytest on the real queue, with real storage workers,
// proofs and file systems. It needs root.
package farm
