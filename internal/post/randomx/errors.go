package randomx

import (
	"errors"
	"log/slog"
)

// Errors of opening a Hasher.
var (
	// ErrUnavailable means that the library cannot be loaded.
	ErrUnavailable = errors.New("randomx: librandomx is missing or damaged, and PoST proofs need it; " +
		"install the librandomx-dev package on Debian or Ubuntu, or add the library's directory to LD_LIBRARY_PATH")
	// ErrOtherHashes means that the library has computed a known hash wrongly.
	ErrOtherHashes = errors.New("randomx: this librandomx computes different hashes from the network's, " +
		"so it is damaged or was configured for another coin; reinstall the librandomx-dev package, " +
		"or build RandomX 1 with its default configuration")
	// ErrMemory means that the library could not allocate a cache (256 MiB), a
	// dataset (2080 MiB) or a machine with any set of flags.
	ErrMemory = errors.New("randomx: cannot allocate")
	// ErrClosed means that the Hasher was closed.
	ErrClosed = errors.New("randomx: hasher is closed")
)

// Mode is the trade-off between memory and speed. Hashes are the same.
type Mode uint8

const (
	// Light needs 256 MiB and about 15–30 ms per hash. For verification.
	Light Mode = iota
	// Fast needs 2080 MiB, seconds to minutes to open, and about 3–5 ms per hash. For
	// solving, and for hosts that verify constantly.
	Fast
)

// ModeFor returns Fast unless a network's proofs of work take only a few hashes.
func ModeFor(difficulty [32]byte) Mode {
	if difficulty[0] >= 0x10 {
		return Light
	}
	return Fast
}

// Dataset decides whether a Lazy builds the dataset for single hashes. They always use one that Solve has built.
type Dataset uint8

const (
	// DatasetOnDemand builds it when many hashes are requested, and frees it afterwards.
	DatasetOnDemand Dataset = iota
	// DatasetAlways builds it at the first hash, and keeps it.
	DatasetAlways
	// DatasetNever does not build it.
	DatasetNever
)

// DatasetFor returns the choice that go-spacemesh's flags for verification make; 0 is no choice.
func DatasetFor(f Flags) Dataset {
	switch {
	case f == 0:
		return DatasetOnDemand
	case f&FlagFullMem != 0:
		return DatasetAlways
	}
	return DatasetNever
}

// Flags are the bits of the library (spec 02 §11.3).
type Flags uint32

// The flags.
const (
	FlagLargePages  Flags = 1
	FlagHardAES     Flags = 2
	FlagFullMem     Flags = 4
	FlagJIT         Flags = 8
	FlagSecure      Flags = 16
	FlagArgon2SSSE3 Flags = 32
	FlagArgon2AVX2  Flags = 64
)

// Config configures a Hasher.
type Config struct {
	Key        []byte // of the cache; post.PowKey for every network
	Mode       Mode
	VMs        int    // concurrent hashes, at least 1
	LargePages bool   // try huge pages first
	Flags      *Flags // instead of what the processor supports; FULL_MEM is set by Mode
	InitCores  int    // goroutines that build the dataset, at least 1
	Solvers    int    // goroutines of Solve; default and at most VMs
	// Pin, if set, is called on each goroutine of Solve, with its number.
	Pin func(solver int)
	// Nice is the level by which the priority of Solve is lowered (see cpu.Nice).
	Nice int
	// Verifying is for Lazy.Hash, whereas Mode is for Lazy.Solve.
	Verifying Dataset
	// Log is for a Lazy; it is optional.
	Log *slog.Logger
}
