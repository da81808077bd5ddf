package p2p

import (
	"io"
	"math"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	gomux "github.com/libp2p/go-yamux/v5"
)

// tcpOptions are TCP with Noise and yamux and nothing else: a second security transport
// would connect networks (spec 08 §2.3).
func (c *Config) tcpOptions() libp2p.Option {
	var options []any
	if c.DisableReusePort {
		options = append(options, tcp.DisableReuseport())
	}
	if c.TransportMetrics {
		options = append(options, tcp.WithMetrics())
	}
	return libp2p.ChainOptions(
		libp2p.Transport(tcp.NewTCPTransport, options...),
		libp2p.Security(noise.ID, noiseWith(c.prologue())),
		libp2p.Muxer(yamux.ID, newMuxer()),
	)
}

// noiseWith returns a constructor of Noise with a prologue. Its sessions negotiate no
// muxer, as in go-spacemesh.
func noiseWith(prologue string) func(protocol.ID, crypto.PrivKey) (*noise.SessionTransport, error) {
	return func(id protocol.ID, key crypto.PrivKey) (*noise.SessionTransport, error) {
		t, err := noise.New(id, key, nil)
		if err != nil {
			return nil, err
		}
		return t.WithSessionOptions(noise.Prologue([]byte(prologue)))
	}
}

func newMuxer() *yamux.Transport {
	config := gomux.DefaultConfig()
	config.AcceptBacklog = 256
	config.MaxIncomingStreams = math.MaxUint32
	config.InitialStreamWindowSize = 256 << 10
	config.MaxStreamWindowSize = 16 << 20
	config.KeepAliveInterval = 30 * time.Second
	config.ConnectionWriteTimeout = 25 * time.Second
	config.MaxMessageSize = 64 << 10
	config.ReadBufSize = 0 // Noise has a buffer
	config.LogOutput = io.Discard
	return (*yamux.Transport)(config)
}
