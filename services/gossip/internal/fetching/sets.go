package fetching

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/spool"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// diskShare is the size of the files of one peer's sets. The largest set fits.
	diskShare = wire.MaxResponseData
	// No other peer is asked for a large set, or read from, while each paceBytes of it arrive within paceTime.
	paceBytes = 8 << 20
	paceTime  = 2 * time.Second
)

// errSuperseded ends a response with a large set that another peer has delivered, or is delivering.
var errSuperseded = fmt.Errorf("%w; another peer sends the same set", errMemory)

// setFile is a copy of a set above bus.MaxInline. Its bytes count against the disk of its peer.
type setFile struct {
	spool.File
	checksum maphash.Hash
}

// transfer is the response to the request for an active set.
type transfer struct {
	fetcher *Fetcher
	search  *search
	delivery
	began  time.Time       // with the first byte of the set
	ctx    context.Context //nolint:containedctx // other transfers end it
	cancel context.CancelCauseFunc
	done   chan struct{} // closed when its file is deleted or passed on

	// The lock of the Fetcher is for the fields below.
	size, received int64
	// onTimeUntil is when the file must have grown to the next multiple of paceBytes.
	onTimeUntil time.Time
	// receivedAlone is what it had received when another transfer of the set began.
	receivedAlone int64
	// beatRival is set when such a rival was ended in favour of this transfer.
	beatRival bool
}

// requestSet requests one active set, and passes on what the peer sent.
func (f *Fetcher) requestSet(l *link, s *search) {
	r := requestOf([]*search{s})
	start := time.Now()
	t := &transfer{fetcher: f, search: s, delivery: delivery{from: l}, done: make(chan struct{})}
	t.ctx, t.cancel = context.WithCancelCause(l.ctx)
	defer close(t.done)
	defer t.cancel(nil)
	_, err := f.send(t.ctx, l, call{
		protocol: s.protocol, request: codec.MustEncode(r), limit: 2 * wire.MaxResponseData,
		read: func(response io.Reader) error { return fetch.StreamBatch(response, r, wire.MaxResponseData, t.receive) },
	})
	t.finish(start, err)
	if err == nil && !t.began.IsZero() {
		f.deliver(s, t.delivery)
		return
	}
	if errors.Is(err, spool.ErrDisk) {
		f.deps.Log.Warn("receiving an active set failed", telemetry.KeyErr, err)
	}
	endedByPeer := t.ctx.Err() == nil && !errors.Is(err, errMemory)
	if t.file != nil && endedByPeer {
		f.countFault(l, ruleUnfinished)
	}
	t.release()
	f.distribute(l, []*search{s}, nil, err)
}

// finish removes a transfer whose request has ended with err, and sets when its search may ask the next peer.
func (t *transfer) finish(requested time.Time, err error) {
	f := t.fetcher
	f.mu.Lock()
	defer f.mu.Unlock()
	f.transfers = slices.DeleteFunc(f.transfers, func(other *transfer) bool { return other == t })
	t.from.lane(t.search.protocol).recordResult(t.began.Sub(requested), !t.began.IsZero(), err)
	switch {
	case t.file == nil: // only a large set makes the search wait
	case err == nil:
		t.search.onTimeUntil = time.Now().Add(validationTimeout) // nextCopy ends the wait if the copy is not valid
	case !errors.Is(err, errSuperseded):
		t.search.onTimeUntil = time.Time{}
	}
}

// receive reads a small set into memory, and a large one into a file.
func (t *transfer) receive(o fetch.Object) error {
	t.began = time.Now()
	if o.Size > bus.MaxInline {
		return t.receiveLarge(o)
	}
	data, err := o.Bytes()
	if err != nil {
		return err
	}
	if err := t.from.memory.grow(nothingHeld, int64(len(data))); err != nil {
		return err
	}
	t.data = data
	return nil
}

// receiveLarge reads a set into a file, if there is room for it or a late transfer can make room.
func (t *transfer) receiveLarge(o fetch.Object) error {
	// The space is only tried here. If it was acquired, a few peers could hold all of it by announcing sets.
	size := int64(o.Size)
	if err := t.from.disk.grow(nothingHeld, size); err == nil {
		t.from.disk.release(size)
	} else if t.transferToDisplace(size) == nil {
		return err
	}
	if err := t.begin(size); err != nil {
		return err
	}
	t.file = new(setFile)
	t.file.checksum.SetSeed(t.fetcher.seed)
	buffer := make([]byte, 128<<10)
	for left := o.Size; left > 0; left -= len(buffer) {
		buffer = buffer[:min(left, len(buffer))]
		if _, err := io.ReadFull(o.Data, buffer); err != nil {
			return err
		}
		if err := t.write(buffer); err != nil {
			return err
		}
	}
	return nil
}

// begin makes this the transfer that the search waits for, unless another one is on time.
func (t *transfer) begin(size int64) error {
	t.fetcher.mu.Lock()
	defer t.fetcher.mu.Unlock()
	if t.search.ended || t.began.Before(t.search.onTimeUntil) {
		return errSuperseded
	}
	t.size = size
	t.onTimeUntil = t.began.Add(paceTime)
	t.search.onTimeUntil = t.onTimeUntil
	t.search.isLargeSet = true
	if rival := t.rival(); rival != nil {
		rival.receivedAlone = rival.received
	}
	t.fetcher.transfers = append(t.fetcher.transfers, t)
	return nil
}

// write appends to the file. After each paceBytes that arrive on time, the search waits for this transfer for another
// paceTime.
func (t *transfer) write(p []byte) error {
	if err := t.grow(int64(len(p))); err != nil {
		return err
	}
	if n, err := t.file.Write(p); err != nil {
		t.from.disk.release(int64(len(p) - n))
		return fmt.Errorf("%w: %w", errMemory, err)
	}
	_, _ = t.file.checksum.Write(p)
	t.fetcher.mu.Lock()
	defer t.fetcher.mu.Unlock()
	if t.search.ended {
		return errSuperseded
	}
	now := time.Now()
	t.received = t.file.Size()
	if t.received%paceBytes == 0 {
		onTime := now.Before(t.onTimeUntil)
		t.onTimeUntil = now.Add(paceTime)
		if onTime && t.onTimeUntil.After(t.search.onTimeUntil) {
			t.search.onTimeUntil = t.onTimeUntil
		}
	}
	t.endSlowerRival(now)
	return nil
}
