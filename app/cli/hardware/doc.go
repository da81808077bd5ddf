// Package hardware checks and selects what commands compute with: cores, GPUs, and RandomX for proofs of work.
package hardware
