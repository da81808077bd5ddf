package harness

import (
	"fmt"
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// Services run in a Redundant node. Each has the replicas NAME-1 and NAME-2.
var Services = []string{"activation", "consensus", "state", "gossip", "poet", "post-worker", "api-gateway"}

// Redundant is a Split with two replicas of each service, the servers nats-1 to nats-3, and Postgres with a
// synchronous standby. Replicas share no directory, except for the disk of the post-workers.
//
// Client C of node N reaches server S at the address 127.N.C.S, so that a packet filter can cut single links.
type Redundant struct {
	*Split
	Genesis time.Time

	number   int
	replicas map[string]*replica
	nats     []*natstest.Server
	// databases are by the number of their server.
	databases map[int]*database
	primary   int
}

type replica struct {
	client                       int
	metrics, json, private, poet string
}

// The numbers of clients that are no replicas, and of the servers after the NATS servers.
const (
	routeClients, standbyClient, clients = 15, 18, 19
	firstDatabase, secondDatabase        = 4, 5
)

// StartRedundant starts a node with a number from 1 on that no other has. It needs root, and namespaces of its own
// for the network and the mounts. The layers of nodes with consecutive numbers begin a third of a layer apart.
func StartRedundant(t *testing.T, number int) *Redundant {
	t.Helper()
	requireOwnNetwork(t)
	r := &Redundant{
		Split: newSplit(t), number: number, replicas: make(map[string]*replica), databases: make(map[int]*database),
	}
	for _, service := range Services {
		for _, name := range []string{service + "-1", service + "-2"} {
			require.NoError(t, os.Mkdir(r.dirOf(name), 0o700))
			r.replicas[name] = &replica{
				len(r.replicas) + 1, porttest.Reserve(t), porttest.Reserve(t), porttest.Reserve(t), porttest.Reserve(t),
			}
		}
	}
	r.startNATS()
	r.startDatabases()
	r.startReplicas()
	return r
}

// requireOwnNetwork checks that the test may change the packet filter, and brings up the loopback interface.
func requireOwnNetwork(t *testing.T) {
	t.Helper()
	needs.Root(t)
	links, err := net.Interfaces()
	require.NoError(t, err)
	require.False(t, slices.ContainsFunc(links, func(l net.Interface) bool {
		return l.Flags&net.FlagUp != 0 && l.Flags&net.FlagLoopback == 0
	}), "run this test with -exec 'unshare --net --mount'")
	OutputOf(t, exec.Command("ip", "link", "set", "lo", "up"))
}

func (r *Redundant) dirOf(name string) string { return filepath.Join(r.Dir, name) }

func (r *Redundant) address(client, server int) string {
	return fmt.Sprintf("127.%d.%d.%d", r.number, client, server)
}

// port returns the port of a NATS server for clients; the next one is for routes.
func (r *Redundant) port(server int) int { return 4000 + 100*r.number + 10*server }

func (r *Redundant) natsURLs(client, portOffset int) (urls []string) {
	for server := 1; server <= 3; server++ {
		urls = append(urls, fmt.Sprintf("nats://%s:%d", r.address(client, server), r.port(server)+portOffset))
	}
	return urls
}

func (r *Redundant) startNATS() {
	for i := range 3 {
		name := fmt.Sprint("nats-", i+1)
		require.NoError(r.t, os.Mkdir(r.dirOf(name), 0o700))
		if i > 0 {
			require.NoError(r.t, os.Symlink(r.nats[0].Credentials, filepath.Join(r.dirOf(name), "nats-keys")))
		}
		server := natstest.New(r.t, r.dirOf(name))
		server.Configure(r.t, "server_name: %s\nlisten: \"0.0.0.0:%d\"\nlog_file: \"\"", name, r.port(i+1))
		// No route is made to the advertised address, which would bypass the filter.
		server.Configure(r.t,
			`cluster {name: c, listen: "0.0.0.0:%d", advertise: "192.0.2.1:1", no_advertise: true, routes: ["%s"]}`,
			r.port(i+1)+1, strings.Join(slices.Delete(r.natsURLs(routeClients+i, 1), i, i+1), `","`))
		r.nats = append(r.nats, server)
		r.run(name, "run", "nats-server", server.File)
	}
}

func (r *Redundant) startReplicas() {
	names := make([]string, RedundantIdentities)
	for i := range names {
		names[i] = fmt.Sprint(i, ".key")
	}
	for _, key := range r.createKeys(r.dirOf("activation-1"), names) {
		require.NoError(r.t, keyfile.Store(filepath.Join(r.dirOf("activation-2"), keyfile.Dir), key))
	}
	shift := time.Duration(r.number) * RedundantLayer / 3
	r.Genesis = time.Now().Add(RedundantLayer/3 - shift).Truncate(RedundantLayer).Add(shift)
	poets := r.balancePoETs()
	config := ConfigFile(r.t, patient)
	for _, suffix := range []string{"-1", "-2"} {
		for _, service := range Services {
			name := service + suffix
			p := r.replicas[name]
			poet := poets
			if service == "poet" {
				poet = p.poet
			}
			r.runReplica(name, r.databaseURL(p.client), "--nats", strings.Join(r.natsURLs(p.client, 0), ","),
				"--nats-credentials", r.nats[0].Credentials, "--nats-replicas", "3", "--config", config,
				"--data-dir", r.dirOf(name), "--smeshing-opts-datadir", r.dirOf("post"),
				"--genesis-time", r.Genesis.UTC().Format(time.RFC3339), "--poet-listener", poet,
				"--grpc-json-listener", p.json, "--grpc-private-listener", p.private, "--metrics-listener", p.metrics)
		}
		// Only the first replica knows that the keys are new.
		require.Eventually(r.t, func() bool { return r.Probe("activation"+suffix, "readyz") == nil }, time.Minute,
			100*time.Millisecond)
	}
	r.JSON = r.replicas["api-gateway-1"].json
}

// balancePoETs returns an address that leads to a ready replica of the PoET, as a Service of Kubernetes does.
func (r *Redundant) balancePoETs() string {
	server := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(request *httputil.ProxyRequest) {
		to := "poet-1"
		if r.Probe(to, "readyz") != nil {
			to = "poet-2"
		}
		request.Out.URL.Scheme = "http"
		request.Out.URL.Host = r.replicas[to].poet
	}})
	r.t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	return server.Listener.Addr().String()
}
