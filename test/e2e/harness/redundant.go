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
// synchronous standby. Replicas share no directory, except for the disk of the post-workers, which are storage
// workers.
//
// Client C of node N reaches server S at the address 127.N.C.S, so that a packet filter can cut single links.
type Redundant struct {
	*Split
	Genesis time.Time
	// NATS has the configurations of nats-1 to nats-3, which share the keys of the first.
	NATS []*natstest.Server
	// DatabaseParameters are added to the replicas' URL of Postgres.
	DatabaseParameters string

	number   int
	replicas map[string]*replica
	// databases are by the number of their server.
	databases map[int]*database
	primary   int
}

type replica struct {
	client                                int
	metrics, json, private, poet, workers string
}

// The numbers of clients that are no replicas, and of the servers after the NATS servers.
const (
	testClient                           = 0
	routeClients, standbyClient, clients = 15, 18, 19
	firstDatabase, secondDatabase        = 4, 5
)

// StartRedundant starts a node with a number from 1 on that no other has. It needs root, and namespaces of its own
// for the network and the mounts. The layers of nodes with consecutive numbers begin a third of a layer apart.
func StartRedundant(t *testing.T, number int) *Redundant {
	t.Helper()
	r := NewRedundant(t, number)
	r.Start(func(string) []string { return nil })
	return r
}

// NewRedundant is the first half of StartRedundant. Only Postgres runs, so a test can configure the rest before Start.
func NewRedundant(t *testing.T, number int) *Redundant {
	t.Helper()
	requireOwnNetwork(t)
	r := &Redundant{
		Split: newSplit(t), number: number, replicas: make(map[string]*replica), databases: make(map[int]*database),
		DatabaseParameters: "sslmode=disable",
	}
	for _, service := range Services {
		for _, name := range []string{service + "-1", service + "-2"} {
			require.NoError(t, os.Mkdir(r.dirOf(name), 0o700))
			r.replicas[name] = &replica{
				client: len(r.replicas) + 1, metrics: porttest.Reserve(t), json: porttest.Reserve(t),
				private: porttest.Reserve(t), poet: porttest.Reserve(t), workers: porttest.Reserve(t),
			}
		}
	}
	r.configureNATS()
	r.startDatabases()
	return r
}

// Start starts the NATS servers, and then each replica. All but the workers get further flags.
func (r *Redundant) Start(flagsOf func(replica string) []string) {
	for i, server := range r.NATS {
		r.run(natsName(i), "run", "nats-server", server.File)
	}
	r.startReplicas(flagsOf)
}

// LayerStart returns when a layer begins.
func (r *Redundant) LayerStart(layer int) time.Time {
	return r.Genesis.Add(time.Duration(layer) * RedundantLayer)
}

// LayerAt returns the layer of a time.
func (r *Redundant) LayerAt(at time.Time) int { return int(at.Sub(r.Genesis) / RedundantLayer) }

// Private returns the address of a gateway's private API.
func (r *Redundant) Private(name string) string { return r.replicas[name].private }

// ServerAddresses returns all addresses at which clients reach NATS and Postgres.
func (r *Redundant) ServerAddresses() (all []net.IP) {
	for server := 1; server <= secondDatabase; server++ {
		for _, address := range r.addressesOf(server) {
			all = append(all, net.ParseIP(address))
		}
	}
	return all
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

func (r *Redundant) startReplicas(flagsOf func(replica string) []string) {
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
	config := ConfigFile(r.t, Patient)
	r.prepareWorkers()
	for _, suffix := range []string{"-1", "-2"} {
		for _, service := range Services {
			name := service + suffix
			if service == "post-worker" {
				r.runWorker(name)
				continue
			}
			p := r.replicas[name]
			poet := poets
			if service == "poet" {
				poet = p.poet
			}
			flags := []string{
				"--nats", strings.Join(r.natsURLs(p.client, 0), ","),
				"--nats-credentials", r.NATS[0].Credentials,
				"--data-dir", r.dirOf(name), "--smeshing-opts-datadir", r.dirOf("post"),
				"--genesis-time", r.Genesis.UTC().Format(time.RFC3339), "--poet-listener", poet,
				"--grpc-json-listener", p.json, "--grpc-private-listener", p.private, "--metrics-listener", p.metrics,
			}
			if service == "activation" {
				flags = append(flags, "--worker-listener", r.workerListener(name, "0.0.0.0"),
					"--key-transfer-secret-file", r.secretFile(name))
			}
			database := r.databaseURL(p.client, r.DatabaseParameters)
			r.runReplica(name, service, database, append(flags, withConfig(flagsOf(name), config)...)...)
		}
		// Only the first replica knows that the keys are new.
		require.Eventually(r.t, func() bool { return r.Probe("activation"+suffix, "readyz") == nil }, time.Minute,
			100*time.Millisecond)
		r.inviteWorker("post-worker" + suffix)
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
