package rotation

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	poll          = 500 * time.Millisecond
	epochDuration = harness.RedundantPerEpoch * harness.RedundantLayer
	// duringHare is a time within a layer at which the identities vote.
	duringHare = 15 * time.Second

	// A private listener has either a token or certificates, so the gateways differ.
	tokenGateway = "api-gateway-1"
	tlsGateway   = "api-gateway-2"
)

// node is a node with replicas, and the files of its operator.
type node struct {
	*harness.Redundant
	t                    *testing.T
	postgres, nats, api  certificates
	tlsListener, console string
	natsMonitors         []string

	pids map[string]int
	// first is the first layer in which all identities were rewarded.
	first      int
	identities []string
}

func startNode(t *testing.T) *node {
	n := &node{
		Redundant: harness.NewRedundant(t, 1), t: t, tlsListener: porttest.Reserve(t), console: porttest.Reserve(t),
	}
	n.securePostgres(t)
	n.secureNATS(t)
	n.secureAPI(t)
	n.Start(n.flagsOf)
	n.AwaitAnswer()
	n.pids = n.PIDs()
	return n
}

func (n *node) flagsOf(replica string) []string {
	flags := []string{
		"--nats-tls-ca-cert", n.nats.file("ca.crt"),
		"--nats-tls-cert", n.nats.file("client.crt"), "--nats-tls-key", n.nats.file("client.key"),
		"--accounts", fmt.Sprintf("%s=%d", address.Text(hrp, payerAddress), payerBalance),
	}
	switch replica {
	case tokenGateway:
		return append(flags, "--console-listener", n.console, "--console-auth", "session",
			"--console-operator-token-file", n.file("operator.token"),
			"--console-viewer-token-file", n.file("viewer.token"), "--webhook-url-file", n.file("webhook.url"))
	case tlsGateway:
		return append(flags, "--private-api-auth", "mtls", "--private-api-ca-cert", n.api.file("ca.crt"),
			"--grpc-tls-cert", n.api.file("server.crt"), "--grpc-tls-key", n.api.file("server.key"),
			"--config", n.configWithTLSListener())
	}
	return flags
}

// configWithTLSListener returns a file, because a flag would only add to the listener's default services.
func (n *node) configWithTLSListener() string {
	settings := maps.Clone(harness.Patient)
	settings["api"] = map[string]any{
		"grpc-tls-listener": n.tlsListener, "grpc-tls-ca-cert": n.api.file("ca.crt"),
		"grpc-tls-services": []string{
			"transaction", "transaction_v2alpha1", "account_v2alpha1", "network_v2alpha1", "layer_stream_v2alpha1",
		},
	}
	return harness.ConfigFile(n.t, settings)
}

func (n *node) file(name string) string { return filepath.Join(n.Dir, name) }

func (n *node) currentLayer() int { return n.LayerAt(time.Now()) }

// shell runs commands of the guide in the operator's directory.
func (n *node) shell(t *testing.T, script string, args ...string) string {
	t.Helper()
	prelude := fmt.Sprintf("cd %q\numask 077\nsmeshery() { timeout 60 %q \"$@\"; }\n", n.Dir, harness.Program(t))
	return harness.Shell(t, prelude+script, args...)
}

// step makes a change, after which all replicas must work without a restart. The test goes on if it fails.
func (n *node) step(t *testing.T, name string, change func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Logf("begins at %s, in layer %d", time.Now().Format(time.TimeOnly), n.currentLayer())
		change(t)
		n.checkProcesses(t)
		eventually(t, harness.RedundantLayer, func() error { return n.WorksWithout("") })
	})
}

func (n *node) checkProcesses(t *testing.T) {
	assert.Equal(t, n.pids, n.PIDs(), "a process has restarted")
	for replica := range n.pids {
		assert.NoError(t, n.Probe(replica, "healthz"), "Kubernetes would restart the process")
	}
}

func (n *node) checkStatus(t *testing.T) {
	n.checkProcesses(t)
	reported, err := n.StatusWithout("")
	require.NoError(t, err)
	assert.True(t, reported.Synced)
	for _, problem := range reported.Problems {
		t.Logf("%s: %s %s", problem.Alert, problem.Summary, problem.Detail)
		assert.False(t, problem.Critical, problem.Alert)
	}
}

func (n *node) rewardedIn(layer int) (identities []string) {
	for _, reward := range n.Rewards(uint32(layer), uint32(layer)) {
		identities = append(identities, string(reward.Smesher))
	}
	return identities
}

// awaitRewards waits for the first complete layer. On a busy machine, initial proofs miss the first round.
func (n *node) awaitRewards(t *testing.T) {
	await(t, 2*epochDuration, "all identities are rewarded", func() bool {
		n.first = n.currentLayer()
		n.identities = n.rewardedIn(n.first)
		return len(n.identities) == harness.RedundantIdentities
	})
}

// checkIncome checks the rewards up to a layer, and all ATXs for which the identities have registered until then.
func (n *node) checkIncome(t *testing.T, last int) {
	n.Reach(uint32(last))
	for layer := n.first; layer <= last; layer++ {
		assert.Subset(t, n.rewardedIn(layer), n.identities, "the rewards of layer %d", layer)
	}
	lastEpoch := (last-1)/harness.RedundantPerEpoch + 1
	for epoch := n.first / harness.RedundantPerEpoch; epoch <= lastEpoch; epoch++ {
		end := n.LayerStart((epoch + 1) * harness.RedundantPerEpoch)
		await(t, time.Until(end), fmt.Sprint("each identity has one ATX in epoch ", epoch), func() bool {
			atxs := n.SmeshersIn(uint32(epoch))
			return !slices.ContainsFunc(n.identities, func(id string) bool { return atxs[id] != 1 })
		})
	}
	n.RequireNoneMalicious()
	t.Logf("checked layers %d to %d, and the ATXs up to epoch %d", n.first, last, lastEpoch)
}
