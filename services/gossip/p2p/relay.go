package p2p

import (
	"errors"
	"fmt"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
)

func (h *Host) relayOptions() (libp2p.Option, error) {
	c := &h.cfg
	if !c.Relay {
		if c.RelayServer.Enable || len(c.StaticRelays) > 0 {
			return nil, errors.New("relay server and static relays need p2p.relay")
		}
		return libp2p.DisableRelay(), nil
	}
	static, err := addrInfos(c.StaticRelays)
	if err != nil {
		return nil, fmt.Errorf("static relays: %w", err)
	}
	relays := libp2p.EnableAutoRelayWithPeerSource(h.relays)
	if len(static) > 0 {
		relays = libp2p.EnableAutoRelayWithStaticRelays(static)
	}
	return libp2p.ChainOptions(libp2p.EnableRelay(), relays), nil
}

// startRelay relays between peers until stop is called.
func (h *Host) startRelay() (stop func() error, err error) {
	c := h.cfg.RelayServer
	if !c.Enable {
		return func() error { return nil }, nil
	}
	r, err := relay.New(h.libp2p, relay.WithResources(relay.Resources{
		Limit:                  &relay.RelayLimit{Duration: c.ConnDurationLimit, Data: c.ConnDataLimit},
		ReservationTTL:         c.TTL,
		MaxReservations:        c.Reservations,
		MaxCircuits:            c.MaxCircuits,
		BufferSize:             c.BufferSize,
		MaxReservationsPerPeer: c.MaxReservationsPerPeer, //nolint:staticcheck // a setting of the protocol's users
		MaxReservationsPerIP:   c.MaxReservationsPerIP,
		MaxReservationsPerASN:  c.MaxReservationsPerASN,
	}))
	if err != nil {
		return nil, fmt.Errorf("relay: %w", err)
	}
	return r.Close, nil
}
