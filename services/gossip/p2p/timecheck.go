package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrClock is returned by Run if the local clock differs from the peers'.
var ErrClock = errors.New("local clock differs from that of the peers: synchronise it, for example with NTP")

// serveTime tells peers the local time (spec 08 §11.2).
func (h *Host) serveTime() {
	h.libp2p.SetStreamHandler(peer.TimeProtocol, func(s network.Stream) {
		defer func() { _ = s.Close() }()
		var request wire.PeerTimeRequest
		if s.SetDeadline(time.Now().Add(h.cfg.Time.RoundTimeout)) != nil || readCompacts(s, &request, 1) != nil {
			return
		}
		_, _ = s.Write(codec.MustEncode(&wire.PeerTimeResponse{ID: request.ID, Timestamp: uint64(h.now().UnixNano())}))
	})
}

// checkTime compares the local clock with the peers' until ctx ends. It returns ErrClock
// after too many rounds with a wrong clock.
func (h *Host) checkTime(ctx context.Context) error {
	check := peer.TimeCheck{Params: h.cfg.Time}
	pause := h.cfg.Time.RetryInterval
	for id := uint64(0); ; {
		if actor.Sleep(ctx, pause) != nil {
			return nil //nolint:nilerr // ctx ended
		}
		if len(h.Peers()) < h.cfg.Time.Required {
			pause = h.cfg.Time.RetryInterval
			continue
		}
		round := h.askTime(ctx, id)
		id++
		var stop bool
		if pause, stop = check.Check(round); stop {
			return fmt.Errorf("%w (offset %s)", ErrClock, round.Offset())
		}
		h.reportTime(round)
	}
}

// reportTime reports the offset of the local clock, which is never corrected.
func (h *Host) reportTime(round *peer.TimeRound) {
	if !round.Ready(h.cfg.Time.Required) {
		return
	}
	offset := round.Offset()
	h.metrics.clock.Set(offset.Seconds())
	h.metrics.peersOffset.Set(offset.Seconds())
	if offset.Abs() > h.cfg.Time.MaxOffset {
		h.log.Warn("local clock differs from that of the peers", "offset", offset)
	}
}

// askTime asks all connected peers at once.
func (h *Host) askTime(ctx context.Context, id uint64) *peer.TimeRound {
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Time.RoundTimeout)
	defer cancel()
	var (
		asked actor.Group
		mu    sync.Mutex
		round = peer.NewTimeRound(id, h.now())
	)
	for _, p := range h.libp2p.Network().Peers() {
		if !h.connected(p) {
			continue
		}
		asked.Spawn(func() {
			response, err := h.timeOf(ctx, p, id)
			received := h.now()
			if err != nil {
				return // a round needs only some of the peers
			}
			mu.Lock()
			defer mu.Unlock()
			round.Add(response.ID, response.Timestamp, received)
		})
	}
	asked.Join()
	return round
}

func (h *Host) timeOf(ctx context.Context, p libpeer.ID, id uint64) (response wire.PeerTimeResponse, err error) {
	s, err := h.libp2p.NewStream(network.WithNoDial(ctx, "time check uses existing connections"), p, peer.TimeProtocol)
	if err != nil {
		return response, err
	}
	defer func() { _ = s.Close() }()
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer stop()
	if _, err := s.Write(codec.MustEncode(&wire.PeerTimeRequest{ID: id})); err != nil {
		return response, err
	}
	return response, readCompacts(s, &response, 2)
}

// readCompacts reads a message of n compact integers of at most 64 bits, which has no
// length in front.
func readCompacts(r io.Reader, message codec.Serializer, n int) error {
	var raw []byte
	for range n {
		var number [9]byte
		if _, err := io.ReadFull(r, number[:1]); err != nil {
			return err
		}
		size := [4]int{1, 2, 4, 5 + int(number[0]>>2)}[number[0]&3]
		if size > len(number) {
			return fmt.Errorf("compact integer of %d bytes", size)
		}
		if _, err := io.ReadFull(r, number[1:size]); err != nil {
			return err
		}
		raw = append(raw, number[:size]...)
	}
	return codec.Decode(raw, message)
}
