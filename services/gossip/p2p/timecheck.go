package p2p

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrClock is returned by Run if the local clock differs from the peers'.
var ErrClock = errors.New("local clock differs from the peers' clocks: synchronize it, for example with NTP")

// A request for the time has an id, and its response also has a timestamp.
const requestFields, responseFields = 1, 2

// serveTime tells peers the local time (spec 08 §11.2).
func (h *Host) serveTime() {
	h.libp2p.SetStreamHandler(peer.TimeProtocol, func(s network.Stream) {
		defer func() { _ = s.Close() }()
		var request wire.PeerTimeRequest
		if s.SetDeadline(time.Now().Add(h.cfg.Time.RoundTimeout)) != nil ||
			readCompacts(s, &request, requestFields) != nil {
			return
		}
		_, _ = s.Write(codec.MustEncode(&wire.PeerTimeResponse{ID: request.ID, Timestamp: uint64(h.now().UnixNano())}))
	})
}

const (
	// maxJump is by how much the clock may be set before peers are asked again.
	maxJump = time.Second
	// timePoll is how often the host checks whether a round is due.
	timePoll = 200 * time.Millisecond
)

// clockState is a state that holds until the clock jumps.
type clockState struct {
	peer.ClockState
	mark clock.Mark
}

func (h *Host) jumped(since clock.Mark) bool { return h.now().Sub(since.Now()).Abs() > maxJump }

// Clock implements gossip.Network.
func (h *Host) Clock() peer.ClockState {
	switch s := h.clock.Load(); {
	case h.cfg.Time.Disable:
		return peer.ClockState{}
	case s == nil || h.jumped(s.mark):
		return peer.ClockState{Doubted: true, Tolerance: h.cfg.Time.MaxOffset}
	default:
		return s.ClockState
	}
}

// checkTime compares the local clock with the peers' until ctx ends. It returns ErrClock
// after too many rounds with a wrong clock.
func (h *Host) checkTime(ctx context.Context) (err error) {
	for ctx.Err() == nil && err == nil {
		err = h.checkUntilJump(ctx)
	}
	return err
}

// checkUntilJump asks the peers for their time in rounds, and publishes the clock's state, until the local clock jumps
// or ctx ends. It also asks whenever the peers have doubled, so that the first ones do not decide for long. It returns
// when the node's replicas change, too, because one of them may have passed for a peer.
func (h *Host) checkUntilJump(ctx context.Context) error {
	check := peer.TimeCheck{Params: h.cfg.Time.TimeParams}
	mark := clock.MarkAt(h.now())
	began := time.Now()
	due := began
	asked := 0 // the fewest peers since the last round
	var rounds uint64
	poll := timePoll
	replicas := h.replicas.Load()
	resultsHold := func() bool { return !h.jumped(mark) && h.replicas.Load() == replicas }
	for actor.Sleep(ctx, min(poll, h.cfg.Time.RetryInterval)) == nil && resultsHold() {
		peers := len(h.Peers())
		asked = min(asked, peers)
		roundDue := peers >= 2*asked || !time.Now().Before(due)
		if peers > 0 && roundDue {
			round := h.askTime(ctx, rounds)
			before := check.State()
			pause, stop := check.Check(round)
			h.reportTime(round, before, check.State())
			if stop {
				return fmt.Errorf("%w (offset %s)", ErrClock, check.State().Offset)
			}
			rounds++
			due = time.Now().Add(pause)
			asked = peers
		}
		state := &clockState{check.State(), mark}
		state.Alone = rounds == 0 && time.Since(began) >= 2*h.cfg.Time.RoundTimeout
		h.clock.Store(state)
		poll = timePoll
		if !state.Doubted { // Clock notices a jump by itself
			poll = actor.OnBeat(time.Now(), time.Second)
		}
	}
	return nil
}

// reportTime reports the offset of the local clock, which is never corrected. The median of few peers, or of an even
// number, may be the work of a minority.
func (h *Host) reportTime(round *peer.TimeRound, before, now peer.ClockState) {
	offset := now.Offset
	credible := round.Ready(h.cfg.Time.Required) && round.Offset().Abs() <= now.Tolerance
	if offset == 0 && credible {
		offset = round.Offset()
	}
	h.metrics.clock.Set(offset.Seconds())
	h.metrics.peersOffset.Set(offset.Seconds())
	const maxOffset = 2 * time.Second
	wrong := health.Finding{Code: health.ClockWrong, Subject: problems.ClockDiffers, Value: offset.Abs().Seconds()}
	health.Of(h.log).Set(offset.Abs() > maxOffset, wrong)
	if now.Offset != 0 && before.Offset == 0 {
		h.log.Warn("local clock differs from the peers' clocks", "offset", offset)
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
	peers := slices.DeleteFunc(h.libp2p.Network().Peers(), func(p libpeer.ID) bool { return !h.isPeer(p) })
	// Each peer counts as silent until it answers, or turns out not to support the protocol.
	round.Silent = max(len(peers), 1) // the last peer may have just left, which confirms nothing
	for _, p := range peers {
		asked.Spawn(func() {
			response, err := h.timeOf(ctx, p, id)
			received := h.now()
			mu.Lock()
			defer mu.Unlock()
			if err == nil && response.ID == id {
				round.Add(response.ID, response.Timestamp, received)
				round.Silent--
			} else if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
				round.Silent--
			}
		})
	}
	asked.Join()
	return round
}

// timeOf asks one peer for its time.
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
	return response, readCompacts(s, &response, responseFields)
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
		// The two lowest bits select the size. In the last mode, the other bits say how many bytes follow.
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
