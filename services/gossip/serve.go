package gossip

import (
	"context"
	"errors"
	"io"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/services/gossip/internal/fetchstore"
)

// handlers returns the handlers of all request protocols by their names.
func (s *Service) handlers() map[string]ServeFunc {
	handlers := make(map[string]ServeFunc)
	if s.deps.DB != nil {
		s.addFetchHandlers(handlers)
	}
	if s.cfg.Network.Hare4.Enable {
		handlers[peer.Hare4Protocol] = s.serveFullList
	}
	return handlers
}

// addFetchHandlers adds the handlers of the fetch protocols (spec 08 §6).
func (s *Service) addFetchHandlers(handlers map[string]ServeFunc) {
	rows := fetchstore.New(s.deps.DB)
	for _, protocol := range fetch.Protocols() {
		handlers[protocol] = func(ctx context.Context, from string, request []byte, response io.Writer) error {
			server := fetch.Server{Store: rows.ForPeers(ctx), Streaming: true}
			outcome, err := server.Serve(response, protocol, request)
			s.countServed(ctx, from, protocol, outcome, err)
			if outcome == fetch.Dropped {
				return err
			}
			return nil // the response is complete, also if it is an error text
		}
	}
}

var errNoList = errors.New("no full list for this message")

// serveFullList serves the full list of a compact hare message (spec 05 §10.5).
func (s *Service) serveFullList(ctx context.Context, _ string, request []byte, response io.Writer) error {
	list, err := bus.Request(ctx, s.deps.Bus, contract.ServeFullList(), request)
	if err == nil && len(list) == 0 {
		err = errNoList
	}
	if err != nil {
		return err
	}
	_, err = response.Write(list)
	return err
}

// maxFullList is above the size of the longest list that peers serve, in bytes.
const maxFullList = 64 << 10

// requestFullList requests such a list from a peer.
func (s *Service) requestFullList(ctx context.Context, m contract.PeerMessage) (list []byte, err error) {
	err = s.deps.Network.Request(ctx, m.Peer, peer.Hare4Protocol, m.Body, func(response io.Reader) (err error) {
		list, err = io.ReadAll(io.LimitReader(response, maxFullList))
		return err
	})
	if errors.Is(err, ErrNotConnected) {
		return nil, bus.Errorf(bus.NotFound, "%v", err)
	}
	return list, err
}

// countServed counts a request, and logs the error of one that was not answered. Only internal
// errors are warnings, so that peers cannot fill the log.
func (s *Service) countServed(ctx context.Context, from, protocol string, outcome fetch.Outcome, err error) {
	label := dropped
	log := s.deps.Log.Debug
	switch {
	case outcome == fetch.Answered:
		label = answered
	case errors.Is(err, fetch.ErrStore) && ctx.Err() == nil:
		label = failed
		log = s.deps.Log.Warn
	case outcome == fetch.Refused && ctx.Err() == nil:
		label = refused
	}
	s.metrics.served.WithLabelValues(protocol, label).Inc()
	if err != nil {
		log("request of peer not answered", "protocol", protocol, "outcome", label, telemetry.KeyPeer, from,
			telemetry.KeyErr, err)
	}
}
