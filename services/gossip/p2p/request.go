package p2p

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// Request implements gossip.Network, over a connection that exists (spec 08 §5.1).
func (h *Host) Request(
	ctx context.Context, id, protocolID string, request []byte, read func(io.Reader) error,
) (err error) {
	frame, err := peer.AppendRequest(nil, request, peer.MaxRequest)
	if err != nil {
		return err
	}
	p, err := libpeer.Decode(id)
	if err != nil || !h.connected(p) {
		return gossip.ErrNotConnected
	}
	start := time.Now()
	defer func() { h.activity.requested(p, start, err) }()
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Requests.HardTimeout)
	defer cancel()
	s, err := h.libp2p.NewStream(network.WithNoDial(ctx, "requests use existing connections"), p,
		protocol.ID(protocolID))
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		err = peer.ErrUnsupported
	}
	if err != nil {
		return fmt.Errorf("request %s to %s: %w", protocolID, id, err)
	}
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer stop()
	timed := h.newTimedStream(s)
	// Allow for the time in the peer's queue. go-spacemesh still serves a request that we abandon there, so a repeat
	// would only wait longer.
	timed.deadline.Idle += peer.QueueTime
	if _, err = timed.Write(frame); err == nil {
		err = read(bufio.NewReaderSize(timed, piece))
	}
	if err != nil {
		_ = s.Reset()
		return fmt.Errorf("request %s to %s: %w", protocolID, id, errors.Join(ctx.Err(), err))
	}
	_ = s.Close()
	return nil
}
