package fetching

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/smeshery/smeshery/pkg/peer/fetch"
)

// memoryShares is the number of peers that it takes to use up Config.Memory.
const memoryShares = 4

var (
	errMemory = errors.New("too many received bytes are not validated yet")
	// errCrowded is an errMemory that ends by itself, when other objects have been validated.
	errCrowded = fmt.Errorf("%w; others are ahead", errMemory)
)

// neverFits reports whether a response failed for its size, so that a repeat would too.
func neverFits(err error) bool {
	aboveShare := errors.Is(err, errMemory) && !errors.Is(err, errCrowded)
	return aboveShare || errors.Is(err, fetch.ErrTooLarge)
}

// byteQuota limits the memory or disk that received objects hold until they are validated. The quota of each peer is a
// part of the quota of all peers.
type byteQuota struct {
	limit int64
	all   *byteQuota
	used  atomic.Int64
	// pinned is held by objects that wait for their dependencies. Those must not wait for it in turn.
	pinned atomic.Int64
}

// nothingHeld is the size of a response that has acquired no bytes yet.
const nothingHeld = 0

// grow acquires n more bytes for a response that has size bytes. Above the limit it fails with errCrowded if the
// response can fit later, and with errMemory if it cannot even fit beside the pinned bytes.
func (m *byteQuota) grow(size, n int64) (err error) {
	used := m.used.Add(n)
	switch {
	case used > m.limit && size+n+m.pinned.Load() > m.limit:
		err = errMemory
	case used > m.limit:
		err = errCrowded
	case m.all != nil:
		err = m.all.grow(size, n)
	}
	if err != nil {
		m.used.Add(-n)
	}
	return err
}

func (m *byteQuota) release(n int64) {
	for ; m != nil; m = m.all {
		m.used.Add(-n)
	}
}

// pin changes the pinned bytes by n.
func (m *byteQuota) pin(n int64) {
	for ; m != nil; m = m.all {
		m.pinned.Add(n)
	}
}
