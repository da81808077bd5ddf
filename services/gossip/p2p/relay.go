package p2p

import (
	"errors"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
)

// RelayConfig has the settings of relays (spec 08 §2.8). Relayed connections serve to
// punch holes; nothing is requested over them.
type RelayConfig struct {
	// Enable makes this node reachable through relays, if it is not without.
	Enable bool
	// Static are the multiaddresses of the relays to use. Without them, relays are
	// searched if Discovery is enabled, or else bootnodes are used.
	Static []string
	// HolePunching turns relayed connections into direct ones.
	HolePunching bool
	// Server makes this node a relay.
	Server RelayServerConfig
}

// RelayServerConfig has the limits of a relay.
type RelayServerConfig struct {
	Enable                             bool
	Reservations                       int
	TTL                                time.Duration
	CircuitDuration                    time.Duration
	CircuitBytes                       int64 // in each direction
	Circuits                           int   // for each peer
	BufferSize                         int
	ReservationsPerIP, PerASN, PerPeer int
}

func defaultRelayConfig() RelayConfig {
	return RelayConfig{HolePunching: true, Server: RelayServerConfig{
		Reservations: 512, TTL: 20 * time.Minute, CircuitDuration: 2 * time.Minute, CircuitBytes: 128 << 10,
		Circuits: 16, BufferSize: 2048, ReservationsPerIP: 8, PerASN: 32, PerPeer: 4,
	}}
}

func (h *Host) relayOptions() (libp2p.Option, error) {
	c := h.cfg.Relay
	if !c.Enable {
		if c.Server.Enable || len(c.Static) > 0 {
			return nil, errors.New("relay server and static relays need Relay.Enable")
		}
		return libp2p.DisableRelay(), nil
	}
	static, err := addrInfos(c.Static)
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
	c := h.cfg.Relay.Server
	if !c.Enable {
		return func() error { return nil }, nil
	}
	r, err := relay.New(h.libp2p, relay.WithResources(relay.Resources{
		Limit:                  &relay.RelayLimit{Duration: c.CircuitDuration, Data: c.CircuitBytes},
		ReservationTTL:         c.TTL,
		MaxReservations:        c.Reservations,
		MaxCircuits:            c.Circuits,
		BufferSize:             c.BufferSize,
		MaxReservationsPerPeer: c.PerPeer, //nolint:staticcheck // a setting of the protocol's users
		MaxReservationsPerIP:   c.ReservationsPerIP,
		MaxReservationsPerASN:  c.PerASN,
	}))
	if err != nil {
		return nil, fmt.Errorf("relay: %w", err)
	}
	return r.Close, nil
}
