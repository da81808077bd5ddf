package rotation

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// writeAccounts admits the keys of the directories in its arguments.
const writeAccounts = `smeshery config generate nats-accounts "$@" > accounts.new && mv accounts.new accounts.conf`

func (n *node) secureNATS(t *testing.T) {
	n.nats = n.newCertificates(t)
	n.shell(t, `ln -s "$1" nats-keys`, n.NATS[0].Credentials)
	n.shell(t, writeAccounts, "nats-keys")
	for _, server := range n.NATS {
		monitor := porttest.Reserve(t)
		n.natsMonitors = append(n.natsMonitors, monitor)
		server.Configure(t, "http: %q", monitor)
		server.Configure(t, `include "../accounts.conf"`)
		server.Configure(t, "tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }",
			n.nats.file("server.crt"), n.nats.file("server.key"), n.nats.file("ca.crt"))
	}
}

// loginToNATS fails only if all servers refuse.
func (n *node) loginToNATS(service string, c certificates, keys string) error {
	var urls []string
	for _, server := range n.NATS {
		urls = append(urls, server.URL)
	}
	conn, err := bus.Connect(bus.Config{
		Service: service, URL: strings.Join(urls, ","), Credentials: keys,
		RootCAs: c.file("ca.crt"), CertFile: c.file("client.crt"), KeyFile: c.file("client.key"),
	}, bus.Deps{})
	if err == nil {
		conn.Close()
	}
	return err
}

func (n *node) awaitNATSReload(t *testing.T, since time.Time) {
	for _, monitor := range n.natsMonitors {
		await(t, harness.RedundantLayer, "NATS has reloaded its files", func() bool {
			var server struct {
				Loaded time.Time `json:"config_load_time"`
			}
			page, err := harness.ReadPage(monitor, "varz")
			require.NoError(t, err)
			require.NoError(t, json.Unmarshal([]byte(page), &server))
			return server.Loaded.After(since)
		})
	}
}

// rotateNATSCertificates leaves the connections open. The services need the new files when their keys rotate.
func (n *node) rotateNATSCertificates(t *testing.T) {
	apply := func(since time.Time) { n.awaitNATSReload(t, since) }
	n.replaceCA(t, n.nats, apply, func(c certificates) error { return n.loginToNATS("state", c, n.file("nats-keys")) })
}

// rotateNATSKeys has the servers drop all connections at about a time within a layer.
func (n *node) rotateNATSKeys(t *testing.T, intoLayer time.Duration) {
	const meanReloadDelay = 500 * time.Millisecond
	admit := func(directories ...string) {
		since := time.Now()
		n.shell(t, writeAccounts, directories...)
		n.awaitNATSReload(t, since)
	}
	oldKeys := t.TempDir()
	n.shell(t, `cp nats-keys/*.nk "$1"`, oldKeys)
	admit("nats-keys", "new-keys")
	n.shell(t, `mv new-keys/*.nk nats-keys/`)

	before := make(map[string]int)
	for replica := range n.pids {
		if usesNATS := !strings.HasPrefix(replica, "post-worker"); usesNATS {
			before[replica] = n.reconnectsOf(replica)
		}
	}
	offset := intoLayer - meanReloadDelay
	layer := n.LayerAt(time.Now().Add(-offset)) + 1
	<-time.After(time.Until(n.LayerStart(layer).Add(offset)))
	admit("nats-keys")
	for replica, count := range before {
		await(t, harness.RedundantLayer, replica+" has reconnected", func() bool {
			return n.reconnectsOf(replica) > count
		})
	}
	for _, service := range harness.Services {
		assert.ErrorContains(t, n.loginToNATS(service, n.nats, oldKeys), "Authorization Violation", service)
	}
}

func (n *node) reconnectsOf(replica string) int {
	return strings.Count(n.LogOf(replica), "nats reconnected")
}

func (n *node) replaceNATSServers(t *testing.T) {
	for i := range n.NATS {
		n.ReplaceNATS(i)
		for _, monitor := range n.natsMonitors {
			eventually(t, time.Minute, func() error {
				return checkRoutes(monitor, len(n.NATS)-1)
			})
		}
	}
}

// checkRoutes returns an error unless a server is connected to all others.
func checkRoutes(monitor string, others int) error {
	page, err := harness.ReadPage(monitor, "varz")
	if err != nil {
		return err
	}
	var server struct {
		Remotes int `json:"remotes"`
	}
	if err := json.Unmarshal([]byte(page), &server); err != nil || server.Remotes == others {
		return err
	}
	return fmt.Errorf("connected to %d servers, expected %d", server.Remotes, others)
}
