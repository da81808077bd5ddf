package p2p

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	appconfig "github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
)

const patience, tick = 20 * time.Second, time.Millisecond

// localConfig returns the settings of a host that connects to the given ones only.
func localConfig(t testing.TB, bootnodes ...string) Config {
	c := Config(appconfig.Defaults().Host(network.Fastnet()))
	c.Dir = t.TempDir()
	c.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	c.Bootnodes = bootnodes
	c.PrivateNetwork, c.DisableNATPort, c.DisableDHT = true, true, true
	return c
}

// listen returns a host that is closed at the test's end.
func listen(t testing.TB, c Config) *Host {
	h, err := Listen(c, Deps{})
	require.NoError(t, err)
	t.Cleanup(func() { _ = h.Close() })
	return h
}

// lines has the first records of a log that a test has not read.
type lines chan string

// Write implements io.Writer.
func (l lines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

// await reads until a record contains a text, and returns it.
func (l lines) await(t *testing.T, text string) string {
	t.Helper()
	for limit := time.After(patience); ; {
		select {
		case line := <-l:
			if strings.Contains(line, text) {
				return line
			}
		case <-limit:
			require.Fail(t, "not logged", text)
		}
	}
}

// run runs a host until the test ends.
func run(t testing.TB, h *Host, handlers gossip.Handlers) {
	if handlers.Validate == nil {
		handlers.Validate = func(context.Context, string, contract.GossipTopic, []byte) validation.Result {
			return validation.Result{Action: validation.Accept}
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- h.Run(ctx, handlers) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-ended)
	})
}

// meshed shows a peer once it relays all topics, so that no message is lost.
type meshed struct{ *Host }

func (m meshed) Peers() []string {
	p := m.pubsub.Load()
	peers := m.Host.Peers()
	if p == nil {
		return nil
	}
	for _, topic := range p.topics {
		if p.mesh.size(topic.String()) < len(peers) {
			return nil
		}
	}
	return peers
}

func requirePeers(t testing.TB, h *Host, n int) {
	t.Helper()
	require.Eventually(t, func() bool { return h.pubsub.Load() != nil && len(meshed{h}.Peers()) == n }, patience, tick)
}

// neverRedial keeps a host from connecting to its bootnode again, which may follow a disconnection too soon for a
// test to see that. The current connection stays.
func neverRedial(h, bootnode *Host) { h.gate.bans.add(bootnode.libp2p.ID(), time.Now()) }

func TestHost_IsANetwork(t *testing.T) {
	gossiptest.TestNetwork(t, 3, func(t *testing.T, n int) (nodes []gossip.Network) {
		var bootnodes []string
		for range n {
			c := localConfig(t, bootnodes...)
			c.MinPeers = n - 1
			h := listen(t, c)
			bootnodes = append(bootnodes, h.Addrs()...)
			nodes = append(nodes, meshed{h})
		}
		return nodes
	})
}

func TestHost_RefusesOtherNetworks(t *testing.T) {
	home := listen(t, localConfig(t))
	run(t, home, gossip.Handlers{})
	for name, change := range map[string]func(*network.Params){
		"genesis":  func(n *network.Params) { n.Genesis.ExtraData = "other" },
		"recovery": func(n *network.Params) { n.Restored = 100 },
	} {
		t.Run(name, func(t *testing.T) {
			c := localConfig(t)
			change(&c.Network)
			other := listen(t, c)
			infos, err := addrInfos(home.Addrs())
			require.NoError(t, err)
			err = other.libp2p.Connect(t.Context(), infos[0])
			require.ErrorContains(t, err, "handshake")
			require.Empty(t, home.Peers())
		})
	}
}

func TestHost_KeepsItsID(t *testing.T) {
	c := localConfig(t)
	first := listen(t, c)
	require.NoError(t, first.Close())
	require.Equal(t, first.ID(), listen(t, c).ID())
	info, err := os.Stat(filepath.Join(c.Dir, keyFile))
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), info.Mode().Perm())
}

func TestListen_RefusesBadSettings(t *testing.T) {
	for name, change := range map[string]func(*Config){
		"no directory":      func(c *Config) { c.Dir = "" },
		"no transport":      func(c *Config) { c.TCP = false },
		"limits":            func(c *Config) { c.LowPeers = c.HighPeers + 1 },
		"accept queue":      func(c *Config) { c.AcceptQueue = 0 },
		"ping interval":     func(c *Config) { c.PingPeers, c.PingInterval = []string{"x"}, 0 },
		"bootnode":          func(c *Config) { c.Bootnodes = []string{"/ip4/127.0.0.1/tcp/1"} },
		"direct peer":       func(c *Config) { c.Direct = []string{"x"} },
		"advertised":        func(c *Config) { c.Advertise = []string{"x"} },
		"address of others": func(c *Config) { c.Listen = []string{"/ip4/192.0.2.1/tcp/1"} },
	} {
		t.Run(name, func(t *testing.T) {
			c := localConfig(t)
			change(&c)
			_, err := Listen(c, Deps{})
			require.Error(t, err)
		})
	}
}
