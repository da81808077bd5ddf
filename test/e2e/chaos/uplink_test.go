package chaos

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// uplink is the only way from some nodes to the founder. It refuses connections until it is up.
type uplink struct {
	up atomic.Bool
	// founder is the founder's address behind the uplink, with its peer id.
	founder string
}

// newUplink returns an uplink that lasts until the test ends.
func (w *world) newUplink(t *testing.T) *uplink {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	bootnode := w.settings()["p2p"].(settings)["bootnodes"].([]any)[0].(string)
	_, id, _ := strings.Cut(bootnode, "/p2p/")
	u := &uplink{founder: harness.Multiaddress(listener.Addr().String()) + "/p2p/" + id}
	var running sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { u.forward(t, client, w.bootnode) })
		}
	})
	return u
}

// forward connects a client with the founder, until either of them closes its connection.
func (u *uplink) forward(t *testing.T, client net.Conn, founder string) {
	defer client.Close()
	if !u.up.Load() {
		return
	}
	server, err := new(net.Dialer).DialContext(t.Context(), "tcp", founder)
	if err != nil {
		return
	}
	var copying sync.WaitGroup
	copying.Go(func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	})
	_, _ = io.Copy(client, server)
	_ = client.Close()
	copying.Wait()
}

// configBehind returns the configuration of a node that reaches the founder only through an uplink. It also connects to
// some neighbours, and to a host of the observer that has no other peer.
func (w *world) configBehind(t *testing.T, u *uplink, neighbours ...string) string {
	s := w.memberSettings(append(neighbours, u.founder, w.observer.Listen(t, w.params))...)
	s["p2p"].(settings)["bootnodes"] = []string{u.founder}
	return harness.ConfigFile(t, s)
}

// newHost gives a data directory a new key for its peers, and returns where it should listen, and its full address.
func newHost(t *testing.T, dir string) (listen, address string) {
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "p2p")))
	id, err := p2p.PeerID(filepath.Join(dir, "p2p"))
	require.NoError(t, err)
	listen = porttest.Reserve(t)
	return listen, harness.Multiaddress(listen) + "/p2p/" + id
}
