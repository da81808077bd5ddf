package p2p

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	appconfig "github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/gossip"
)

// internet creates network namespaces: a relay with a public address, and two homes behind routers
// that let no connection in. $P is the prefix of their names.
const internet = `set -e
add() { ip netns add $P$1; ip -n $P$1 link set lo up; }
connect() { # $1 to the internet with the address $2
	ip link add $1 netns ${P}net type veth peer name eth0 netns $P$1
	ip -n ${P}net link set $1 master br0 up
	ip -n $P$1 addr add $2/24 dev eth0
	ip -n $P$1 link set eth0 up
}
add net
ip -n ${P}net link add br0 type bridge
ip -n ${P}net link set br0 up
add relay; connect relay 5.5.5.1
for i in 1 2; do
	add nat$i; connect nat$i 5.5.5.1$i
	add home$i
	ip link add lan0 netns ${P}nat$i type veth peer name eth0 netns ${P}home$i
	ip -n ${P}nat$i addr add 10.0.$i.1/24 dev lan0
	ip -n ${P}nat$i link set lan0 up
	ip -n ${P}home$i addr add 10.0.$i.2/24 dev eth0
	ip -n ${P}home$i link set eth0 up
	ip -n ${P}home$i route add default via 10.0.$i.1
	ip netns exec ${P}nat$i sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
	ip netns exec ${P}nat$i nft '
		table ip t {
			chain out { type nat hook postrouting priority 100; oifname "eth0" masquerade; }
			chain in { type filter hook input priority 0; iifname "eth0" ct state new drop; }
			chain through { type filter hook forward priority 0; iifname "eth0" ct state new drop; }
		}'
done`

// natHost is a process with a host in one of the namespaces.
type natHost struct {
	Dir, Listen  string
	QUIC, Server bool
	Relay        string
	Bootnodes    []string
}

const natVariable = "SMESHERY_TEST_HOST"

// TestNAT_Host is no test, but what the processes of TestNAT run, until their input ends. They store
// their descriptions.
func TestNAT_Host(t *testing.T) {
	var n natHost
	if os.Getenv(natVariable) == "" {
		t.Skip("started by TestNAT")
	}
	require.NoError(t, json.Unmarshal([]byte(os.Getenv(natVariable)), &n))
	c := Config(appconfig.Defaults().Host(network.Fastnet()))
	c.Dir, c.Listen, c.TCP, c.QUIC, c.Bootnodes, c.MinPeers = n.Dir, []string{n.Listen}, !n.QUIC, n.QUIC, n.Bootnodes,
		len(n.Bootnodes)
	c.DisableNATPort, c.DisableDHT, c.Time.Disable = true, true, true
	c.Relay, c.RelayServer.Enable, c.Reachability = true, n.Server, "public"
	if !n.Server {
		c.StaticRelays, c.Reachability = []string{n.Relay}, "private"
	}
	c.LogLevel = "debug"
	h, err := Listen(c, Deps{Log: slog.New(slog.NewTextHandler(os.Stdout,
		&slog.HandlerOptions{Level: slog.LevelDebug}))})
	require.NoError(t, err)
	defer h.Close()
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()
	go every(ctx, 100*time.Millisecond, func() {
		raw, err := json.Marshal(h.Describe())
		if err == nil {
			_ = atomicfile.Replace(filepath.Join(n.Dir, "description"), raw, 0o600)
		}
	})
	require.NoError(t, h.Run(ctx, gossip.Handlers{}))
}

// start runs the host in a namespace and returns a function that describes it.
func (n natHost) start(t *testing.T, namespace string) func() contract.HostReply {
	n.Dir = t.TempDir()
	settings, err := json.Marshal(n)
	require.NoError(t, err)
	host := exec.Command("ip", "netns", "exec", namespace, os.Args[0], "-test.run=^TestNAT_Host$")
	host.Env = append(os.Environ(), natVariable+"="+string(settings))
	var log strings.Builder
	host.Stdout, host.Stderr = &log, &log
	input, err := host.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, host.Start())
	t.Cleanup(func() {
		_ = input.Close()
		_ = host.Wait()
		if t.Failed() {
			t.Logf("the log in %s:\n%s", namespace, &log)
		}
	})
	return func() (out contract.HostReply) {
		if raw, err := os.ReadFile(filepath.Join(n.Dir, "description")); err == nil {
			require.NoError(t, json.Unmarshal(raw, &out))
		}
		return out
	}
}

// Two hosts behind NATs connect through a relay, and then directly (spec 08 §2.7, §2.8).
func TestNAT(t *testing.T) {
	needs.Root(t)
	needs.Programs(t, "ip", "nft")
	prefix := fmt.Sprintf("smesh%d-", os.Getpid())
	setup := exec.Command("sh", "-c", internet)
	setup.Env = append(os.Environ(), "P="+prefix)
	t.Cleanup(func() {
		for _, name := range []string{"home1", "home2", "nat1", "nat2", "relay", "net"} {
			_ = exec.Command("ip", "netns", "del", prefix+name).Run()
		}
	})
	out, err := setup.CombinedOutput()
	require.NoError(t, err, "%s", out)
	for name, quic := range map[string]bool{"tcp": false, "quic": true} {
		t.Run(name, func(t *testing.T) {
			transport := map[bool]string{false: "/tcp/7000", true: "/udp/7000/quic-v1"}[quic]
			relay := natHost{Listen: "/ip4/5.5.5.1" + transport, QUIC: quic, Server: true}.start(t, prefix+"relay")
			require.Eventually(t, func() bool { return relay().ID != "" }, patience, 10*tick)
			address := "/ip4/5.5.5.1" + transport + "/p2p/" + relay().ID
			home := natHost{
				Listen: "/ip4/0.0.0.0" + transport, QUIC: quic, Relay: address, Bootnodes: []string{address},
			}
			first := home.start(t, prefix+"home1")
			relayed := func(a string) bool { return strings.HasSuffix(a, "/p2p-circuit") }
			require.Eventually(t, func() bool {
				return slices.ContainsFunc(first().Known, relayed)
			}, 2*patience, 10*tick)
			home.Bootnodes = append(home.Bootnodes, address+"/p2p-circuit/p2p/"+first().ID)
			second := home.start(t, prefix+"home2")
			require.Eventually(t, func() bool {
				return slices.ContainsFunc(second().Peers, func(p contract.HostPeer) bool {
					return p.ID == first().ID && slices.ContainsFunc(p.Connections,
						func(c contract.HostConnection) bool { return c.Punched && !c.Relayed })
				})
			}, 2*patience, 10*tick)
		})
	}
}
