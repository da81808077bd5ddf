package randomx

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Hasher computes RandomX hashes under one key. It implements post.PowHasher.
type Hasher struct {
	lib     *library
	flags   Flags
	cache   cachePtr   // light only
	dataset datasetPtr // fast only
	vms     chan vmPtr
	count   int
	solvers int
	pin     func(solver int)
	nice    int
	closed  chan struct{}
	once    sync.Once
	// searchOffset is where each solver begins within its share of the values.
	searchOffset atomic.Uint64
}

// RecommendedFlags returns the flags that the processor supports, without those that need more memory or
// privileges. It fails with ErrUnavailable.
func RecommendedFlags() (Flags, error) {
	lib, err := loadOnce()
	if err != nil {
		return 0, err
	}
	return lib.flags(), nil
}

// New loads the library and allocates all memory of the Hasher. If the machine does not
// support some flags (huge pages; executable memory under W^X policies), they are
// dropped one by one: large pages, then writable code, then the compiler. The errors
// are ErrUnavailable, ErrMemory and ErrOtherHashes.
func New(cfg Config) (*Hasher, error) { return newHasher(context.Background(), cfg) }

// newHasher opens a hasher with the best flags that work on this machine, and tests it with a known hash.
func newHasher(ctx context.Context, cfg Config) (*Hasher, error) {
	lib, err := loadOnce()
	if err != nil {
		return nil, err
	}
	flags := lib.flags()
	if cfg.Flags != nil {
		flags = *cfg.Flags &^ FlagFullMem
	}
	if cfg.LargePages {
		flags |= FlagLargePages
	}
	var h *Hasher
	for _, f := range fallbacks(withoutFatal(flags)) {
		if h, err = open(ctx, lib, f, cfg); err == nil || ctx.Err() != nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	if err := h.checkKnownHash(cfg.Key); err != nil {
		h.Close()
		return nil, err
	}
	return h, nil
}

// withoutFatal drops the flags that cannot be tried, because their failure would end the process.
func withoutFatal(flags Flags) Flags {
	if probeExecutable() != nil {
		flags &^= FlagJIT | FlagSecure
	}
	if hugePagesRationed() {
		flags &^= FlagLargePages
	}
	return flags
}

// fallbacks returns the flags to try: first the requested ones, then fewer and fewer.
func fallbacks(requested Flags) []Flags {
	out := []Flags{requested}
	next := requested
	if next&FlagLargePages != 0 {
		next &^= FlagLargePages
		out = append(out, next)
	}
	if next&FlagJIT != 0 {
		if next&FlagSecure == 0 {
			out = append(out, next|FlagSecure)
		}
		out = append(out, next&^(FlagJIT|FlagSecure))
	}
	return out
}

// open allocates the cache and the virtual machines. In mode Fast it builds the dataset, which replaces the cache.
func open(ctx context.Context, lib *library, flags Flags, cfg Config) (*Hasher, error) {
	h := &Hasher{lib: lib, flags: flags, count: max(cfg.VMs, 1), closed: make(chan struct{})}
	h.solvers = min(cmp.Or(cfg.Solvers, h.count), h.count)
	h.pin = cfg.Pin
	h.nice = cfg.Nice
	h.vms = make(chan vmPtr, h.count)
	if h.cache = lib.newCache(flags, cfg.Key); h.cache == nil {
		return nil, fmt.Errorf("%w a cache of 256 MiB (flags %d)", ErrMemory, flags)
	}
	if cfg.Mode == Fast {
		h.flags |= FlagFullMem
		if h.dataset = lib.newDataset(h.flags); h.dataset == nil {
			h.release()
			return nil, fmt.Errorf("%w a dataset of 2080 MiB (flags %d)", ErrMemory, h.flags)
		}
		if err := h.fillDataset(ctx, max(cfg.InitCores, 1)); err != nil {
			h.release()
			return nil, err
		}
		lib.freeCache(h.cache)
		h.cache = nil
	}
	for range h.count {
		vm := lib.newVM(h.flags, h.cache, h.dataset)
		if vm == nil {
			h.release()
			return nil, fmt.Errorf("%w a machine (flags %d)", ErrMemory, h.flags)
		}
		h.vms <- vm
	}
	return h, nil
}

// fillStep is the number of items between two checks of the context: a tenth of a second.
const fillStep = 1 << 16

// fillDataset builds the dataset on several cores; on one core it takes a minute.
func (h *Hasher) fillDataset(ctx context.Context, cores int) error {
	items := h.lib.items()
	var next atomic.Uint64
	var wg actor.Group
	for range cores {
		wg.Spawn(func() {
			for ctx.Err() == nil {
				from := next.Add(fillStep) - fillStep
				if from >= items {
					return
				}
				h.lib.fill(h.dataset, h.cache, from, min(fillStep, items-from))
			}
		})
	}
	wg.Join()
	return ctx.Err()
}

// Hash returns the RandomX hash of input. It waits for a free machine. The error is ErrClosed.
func (h *Hasher) Hash(input []byte) (out [32]byte, err error) {
	vm, err := h.acquireVM()
	if err != nil {
		return out, err
	}
	defer h.releaseVM(vm)
	h.lib.hash(vm, input, &out)
	return out, nil
}

func (h *Hasher) acquireVM() (vmPtr, error) {
	select {
	case <-h.closed:
		return nil, ErrClosed
	default:
	}
	select {
	case <-h.closed:
		return nil, ErrClosed
	case vm := <-h.vms:
		return vm, nil
	}
}

func (h *Hasher) releaseVM(vm vmPtr) { h.vms <- vm }

// searchStep is the number of hashes between two checks of the context: half a second
// in light mode.
const searchStep = 16

// Search tries the pows [start, end) as the first seven bytes of input until a hash is
// below difficulty (big endian) or ctx ends. found is false if no pow solves it.
func (h *Hasher) Search(
	ctx context.Context, input [48]byte, difficulty [32]byte, start, end uint64,
) (pow uint64, found bool, err error) {
	for start < end {
		if err := ctx.Err(); err != nil {
			return 0, false, err
		}
		n := min(searchStep, end-start)
		vm, err := h.acquireVM() // for each step, so that Hash does not wait for a whole search
		if err != nil {
			return 0, false, err
		}
		pow, found = h.lib.search(vm, &input, &difficulty, start, n)
		h.releaseVM(vm)
		if found {
			return pow, true, nil
		}
		start += n
	}
	return 0, false, nil
}

// Close waits for running hashes and frees all memory. Later calls fail with
// ErrClosed.
func (h *Hasher) Close() {
	h.once.Do(func() {
		close(h.closed)
		for range h.count {
			h.lib.freeVM(<-h.vms)
		}
		h.count = 0
		h.release()
	})
}

func (h *Hasher) release() {
	for len(h.vms) > 0 {
		h.lib.freeVM(<-h.vms)
	}
	if h.dataset != nil {
		h.lib.freeDataset(h.dataset)
	}
	if h.cache != nil {
		h.lib.freeCache(h.cache)
	}
	h.dataset = nil
	h.cache = nil
}
