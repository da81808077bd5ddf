package peertest

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Witnesses has gossip's tables about witnesses in memory, for tests with a virtual clock. It implements
// syncing.Witnesses. The zero value is empty.
type Witnesses struct {
	mu       sync.Mutex
	epochs   []wire.EpochID
	countsAt map[peer.ID]time.Time
}

// Epochs implements syncing.Witnesses.
func (w *Witnesses) Epochs(context.Context) ([]wire.EpochID, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.epochs), nil
}

// RecordEpochs implements syncing.Witnesses.
func (w *Witnesses) RecordEpochs(_ context.Context, first, last wire.EpochID) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for epoch := first; epoch <= last; epoch++ {
		w.epochs = append(w.epochs, epoch)
	}
	slices.Sort(w.epochs)
	w.epochs = slices.Compact(w.epochs)
	return nil
}

// RecordLag implements syncing.Witnesses.
func (w *Witnesses) RecordLag(_ context.Context, id peer.ID, catchUp time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.countsAt == nil {
		w.countsAt = make(map[peer.ID]time.Time)
	}
	w.countsAt[id] = time.Now().Add(catchUp)
	return nil
}

// IsLagging implements syncing.Witnesses.
func (w *Witnesses) IsLagging(_ context.Context, id peer.ID) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.countsAt[id].After(time.Now()), nil
}
