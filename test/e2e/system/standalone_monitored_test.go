package system

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// quickNetwork has epochs of 16 seconds.
const quickNetwork = `{
	"preset": "standalone",
	"main": {"layer-duration": "2s", "layers-per-epoch": 8, "atx-grade-delay": "2s"},
	"poet": {"phase-shift": "8s", "cycle-gap": "6s", "grace-period": "2s", "positioning-atx-selection-timeout": "1s"},
	"hare3": {"preround-delay": "300ms", "round-duration": "100ms"},
	"beacon": {
		"beacon-grace-period-duration": "1s", "beacon-proposal-duration": "500ms",
		"beacon-first-voting-round-duration": "1s",
		"beacon-voting-round-duration": "500ms", "beacon-weak-coin-round-duration": "500ms"
	}
}`

// never are the alerts that must not fire. With layers of two seconds, others may fire on a busy
// machine.
var never = map[string]bool{
	"GuardRefusal": true, "SeveralLeaders": true, "HandlerPanicked": true, "StateReverted": true,
	"NothingScraped": true, "DatabaseDown": true, "ServiceDown": true, "MessagesStuck": true,
	"NodeMissing": true, "NodesShareLabel": true,
}

// With a Prometheus that scrapes a whole network, every panel of every dashboard has data, every
// rule evaluates, and no alerts fire except for the alerts of a slow machine.
func TestStandaloneMonitored(t *testing.T) {
	needs.Suite(t)
	dir := harness.DataDir(t)
	require.NoError(t, os.Chmod(dir, 0o711)) //nolint:gosec // Postgres runs as another user where the test is root
	config := filepath.Join(dir, "quick.json")
	require.NoError(t, os.WriteFile(config, []byte(quickNetwork), 0o600))
	s := harness.NewNode(t, filepath.Join(dir, "net"), "standalone", "-c", config, "--identities", "2",
		"--poet-listener", porttest.Reserve(t),
		"--metrics-listener", "127.0.0.1:0", "--grpc-public-listener", "127.0.0.1:0",
		"--grpc-private-listener", "127.0.0.1:0", "--grpc-json-listener", "127.0.0.1:0")
	s.Start()

	prometheus := t.TempDir()
	server, err := monitoringtest.Start(t.Context(), prometheus, "../../../deploy/monitoring/rules/smeshery.rules.yml",
		s.Metrics)
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	monitored(t, server.URL)
}

// monitored waits until the network behind a Prometheus has applied blocks in its
// second epoch with weight, and checks dashboards and alerts.
func monitored(t *testing.T, prometheus string) {
	began := time.Now()
	waitForSeries(t, prometheus,
		"max(smeshery_state_applied_layer) > max(smeshery_consensus_effective_genesis_layer) + 10"+
			" and sum(smeshery_consensus_hare_outputs_total) > 8 and sum(smeshery_poet_rounds_proved_total) > 1")
	for _, series := range []string{
		`syncer_sync_state{state="synced"}`, "syncer_layer", "activation_post_duration", "activation_poet_pow_duration",
		`activation_publish_window_seconds_sum{condition="ontime"}`, "activation_post_verification_seconds_count",
		`message_latency_seconds_count{type="pp1"}`, `message_latency_seconds_count{type="commit"}`,
		`hare_session{stage="result"}`, `tortoise_state_layers{kind="verified"}`, "miner_proposal_build_seconds_count",
		"vm_rewards",
	} {
		waitForSeries(t, prometheus, "spacemesh_"+series+" > 0")
	}
	waitForSeries(t, prometheus, "smeshery_api_gateway_node_info")
	waitForSeries(t, prometheus, `absent({__name__=~"smeshery_.+_bus_queue_dropped_total"} > 0)`)
	problems, err := monitoringtest.Panels(t.Context(), prometheus, began)
	require.NoError(t, err)
	for _, p := range problems {
		t.Error(p)
	}
	problems, firing, err := monitoringtest.Rules(t.Context(), prometheus)
	require.NoError(t, err)
	for _, p := range problems {
		t.Error(p)
	}
	for _, name := range firing {
		if never[name] {
			t.Errorf("alert %s fires in a healthy network", name)
		} else {
			t.Logf("alert %s fires", name)
		}
	}
}

func waitForSeries(t *testing.T, prometheus, expr string) {
	t.Helper()
	var series int
	var err error
	exists := harness.Within(3*time.Minute, 500*time.Millisecond, func() bool {
		series, err = monitoringtest.Series(t.Context(), prometheus, expr)
		return err == nil && series > 0
	})
	require.True(t, exists, "the network does not get to %s: %v", expr, err)
}
