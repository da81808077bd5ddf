package randomx

import (
	"encoding/hex"
	"fmt"
	"os"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// The first case of the vectors post/k2pow, whose key is post.PowKey.
const (
	knownInput = "00000000000000006368616c6c656e670606060606060606060606060606060606060606060606060606060606060606"
	knownHash  = "00480b440042f007516c89bf6751757077656f5c33ddc1eeac4b609876889056"
)

const (
	interpreterWarning = "RandomX is using its interpreter, so generating and verifying proofs takes more than ten " +
		"times as long: the process may not execute memory that it has written (%v); remove MemoryDenyWriteExecute " +
		"from its systemd unit, or allow execmem in SELinux"
	lightModeWarning = "RandomX is using light mode, so proofs of work take about five times as long: " +
		"%d MiB are available, and fast mode needs %d; raise the memory limit, or select light mode"
)

// Inspect is for the start of a program that will need hashes. It returns an error if they cannot be computed on this
// machine, and a warning for each fallback that makes them slower. It allocates nothing, and so cannot notice a
// library that computes other hashes; New and Lazy.SelfTest do.
func (c Config) Inspect() (warnings []string, err error) {
	if _, err := loadOnce(); err != nil {
		return nil, err
	}
	if allowed := hostos.AllowedMemory(os.DirFS("/")); allowed < LightMemory+heapReserve {
		return nil, fmt.Errorf("%w a cache of %d MiB in addition to %d MiB for the program: "+
			"the process's limits leave %d MiB; raise the memory limit of its container or its systemd unit, "+
			"or ulimit -v",
			ErrMemory, LightMemory>>20, heapReserve>>20, allowed>>20)
	}
	if err := probeExecutable(); err != nil {
		warnings = append(warnings, fmt.Sprintf(interpreterWarning, err))
	}
	if c.usesDataset() && !c.DatasetFits() {
		warnings = append(warnings, fmt.Sprintf(lightModeWarning, c.availableMemory()>>20, fastMemory>>20))
	}
	return warnings, nil
}

// DatasetFits reports whether the memory for fast mode is available now.
func (c Config) DatasetFits() bool { return c.availableMemory() >= fastMemory }

// usesDataset reports whether the dataset is built even without a backlog of hashes.
func (c Config) usesDataset() bool { return c.Mode == Fast || c.Verifying == DatasetAlways }

// SelfTest opens the light hasher now, and so returns the errors of New before a proof depends on it. The cache stays
// open for the first proof, unless its memory is better left for a dataset. With DatasetAlways, it begins to build
// that in the background, so that the first proofs have it too.
func (l *Lazy) SelfTest() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, err := l.hasher(); err != nil {
		return err
	}
	cacheIsIdle := l.light != nil && l.solvers == 0
	if l.cfg.usesDataset() && cacheIsIdle {
		l.light.Close()
		l.light = nil
	}
	if l.cfg.Verifying == DatasetAlways {
		l.build()
	}
	return nil
}

// checkKnownHash keeps a library with other parameters from rejecting every proof of the network.
func (h *Hasher) checkKnownHash(key []byte) error {
	if string(key) != post.PowKey {
		return nil
	}
	input, _ := hex.DecodeString(knownInput)
	hash, err := h.Hash(input)
	if err == nil && hex.EncodeToString(hash[:]) != knownHash {
		return ErrOtherHashes
	}
	return err
}
