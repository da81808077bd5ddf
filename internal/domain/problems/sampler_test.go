package problems_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// parse reads series in the text format, without the prefix of their names and separated by "; ".
// A name with _seconds_ in it is a part of a histogram.
func parse(t *testing.T, series string) []*dto.MetricFamily {
	var text strings.Builder
	typed := make(map[string]bool)
	for line := range strings.SplitSeq(series, "; ") {
		name, kind := line[:strings.IndexAny(line, "{ ")], "gauge"
		if base, _, ok := strings.Cut(name, "_seconds_"); ok {
			name, kind = base+"_seconds", "histogram"
		} else if strings.HasSuffix(name, "_total") {
			kind = "counter"
		}
		if !typed[name] {
			text.WriteString("# TYPE smeshery_" + name + " " + kind + "\n")
		}
		typed[name] = true
		text.WriteString("smeshery_" + line + "\n")
	}
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text.String()))
	require.NoError(t, err, series)
	return slices.Collect(maps.Values(families))
}

// find returns the summaries of the last of some samples, which are six minutes apart.
func find(t *testing.T, samples ...string) (summaries []string) {
	s, now := problems.NewSampler(), time.Unix(0, 0)
	for _, series := range samples {
		summaries, now = nil, now.Add(6*time.Minute)
		for _, f := range s.Find(now, parse(t, series)) {
			summaries = append(summaries, f.Name+": "+f.String())
		}
	}
	return summaries
}

// findGradually is find for counters that reach their values within some minutes. Histograms keep their proportions.
func findGradually(t *testing.T, series string) (summaries []string) {
	const samples = 16
	s := problems.NewSampler()
	for i := uint64(1); i <= samples; i++ {
		families := parse(t, series)
		for _, family := range families {
			for _, m := range family.Metric {
				if m.Counter != nil {
					*m.Counter.Value *= float64(i) / samples
				}
				if m.Histogram != nil {
					*m.Histogram.SampleCount *= i
				}
				for _, bucket := range m.GetHistogram().GetBucket() {
					*bucket.CumulativeCount *= i
				}
			}
		}
		summaries = nil
		for _, f := range s.Find(time.Unix(10*int64(i), 0), families) {
			summaries = append(summaries, f.Name+": "+f.String())
		}
	}
	return summaries
}

const (
	epochs = "consensus_epoch_layers 100; consensus_effective_genesis_layer 199; "
	disk   = `process_disk_size_bytes{directory="data"} `
	free   = `; process_disk_free_bytes{directory="data"} `
)

// checks has series with a %s, a value for it that is healthy, one that is not, and the summary.
var checks = [][4]string{
	{`state_lease_changes_total{event="acquired"} 9; state_lease_changes_total{event="lost"} %s`, "2", "3",
		"Overloaded: state lost leases 3 times in 15 minutes"},
	{`activation_worker_refusals_total{worker="a"} %s`, "0", "1", "WorkerCertificateRefused"},
	{`process_log_lines_dropped_total %s`, "0", "2", "LogLinesDropped: A process dropped 2 log lines"},
	{`process_disk_read_only{directory="data"} %s`, "0", "1", "DiskReadOnly: The data directory is not writable"},
	{`process_failing_seconds{component="state",operation="a"} %s`, "0", "40", "LayerWorkFailing"},
	{`process_failing_seconds{component="gossip",operation="a"} %s`, "0", "40", "LayerWorkFailing"},
	{`process_failing_seconds{component="poet",operation="a"} %s`, "0", "40",
		"WorkFailing: An operation keeps failing in poet: a"},
	{`process_unable{component="poet",cause="disk"} %s`, "0", "1", "ProcessUnable: A process cannot work: poet: disk"},
	{`process_certificate_remaining_seconds{certificate="a"} %s`, "2419200", "2415600",
		"CertificateExpiring: TLS certificate a expires in 671h"},
	{`process_certificate_remaining_seconds{certificate="a"} %s`, "2419200", "-1",
		"CertificateExpiring: TLS certificate a has expired"},
	{"poet_lease_renewals_failed_total %s", "2", "3", "RequestsFailing: poet cannot"},
	{"consensus_ballots_waiting_layers %s", "8", "9", "BeaconMissing: Ballots have been waiting for a beacon for 9 " +
		"layers"},
	{`consensus_refused_weight_ratio{rule="vrf"} %s`, "0.33", "0.34",
		"VotesRefused: This node is rejecting more than a third of the network's votes under the rule vrf"},
	{"consensus_proposals_refused_layers %s", "2", "3", "VotesRefused"},
	{"state_reverts_total %s", "0", "1", "StateReverted"},
	{"consensus_layers_lost_total %s", "0", "2", "RecordsRepaired: The state service lost 2"},
	{epochs + "consensus_clock_layer 300; consensus_verified_layer %s", "280", "279", "FinalityDelayed"},
	{epochs + "consensus_clock_layer %s; consensus_verified_layer 0", "219", "220", "FinalityDelayed"},
	{"consensus_layers_missed_total %s", "0", "1", "Overloaded: 1 layer was skipped"},
	{`consensus_duties_failed_total{duty="hare"} %s`, "0", "1", "DutyFailed: The hare duty failed"},
	{"consensus_proposals_late_total %s", "0", "1", "Overloaded"},
	{"consensus_proposals_invalid_total %s", "0", "1", "VotesRefused"},
	{`consensus_hare_layers_total{outcome="%s"} 2`, "output", "failed", "ConsensusFailing: Hare failed in 2 layers"},
	{`consensus_hare_layers_total{outcome="failed"} %s`, "1", "2", "ConsensusFailing"},
	{`consensus_hare_outputs_total{made="%s"} 1`, "block", "none", "DutyFailed"},
	{epochs + `consensus_clock_layer 391; consensus_beacon_known{epoch="next"} %s`, "1", "0", "BeaconAtRisk"},
	{epochs + `consensus_clock_layer %s; consensus_beacon_known{epoch="next"} 0`, "390", "391", "BeaconAtRisk"},
	{epochs + `consensus_clock_layer %s; consensus_beacon_known{epoch="next"} 0`, "291", "391", "BeaconAtRisk"},
	{`activation_signing_records_repaired_total{copy="file"} %s`, "0", "1", "RecordsRepaired"},
	{`activation_signatures_total{outcome="not_held"} %s`, "5", "6", "RequestsFailing"},
	{`activation_poet_mismatch{poet="http://a",setting="cycle-gap"} %s`, "0", "1", "PoetMismatch"},
	{`activation_poet_failing_identities{poet="http://a",reason="HTTP status 403"} %s`, "0", "2",
		"PoetFailing: A PoET is failing for 2 identities: http://a: HTTP status 403"},
	{"activation_key_files_lost %s", "0", "1", "KeyFileLost: 1 identity has no key file"},
	{"activation_key_files_invalid %s", "0", "1", "KeyFileInvalid"},
	{"activation_post_data_other_size %s", "0", "1", "PostDataSizeDiffers"},
	{`activation_tasks_total{kind="PostInit",event="%s"} 1`, "done", "lost",
		"TaskFailed: Initialization lost its worker"},
	{`activation_tasks_total{kind="PostProve",event="%s"} 1`, "done", "late", "TaskFailed"},
	{`activation_tasks_total{kind="PostProve",event="%s"} 1`, "done", "invalid", "WorkerResultInvalid"},
	{`activation_post_service_proofs_total{outcome="%s"} 1`, "done", "wrong", "PostServiceFailing"},
	{`activation_post_service_fallbacks_total{to="worker"} %s`, "0", "1", "PostServiceFailing"},
	{`post_worker_disk_slow_seconds{disk="a:d1"} %s`, "30", "60", "DiskCrawling: Disk a:d1 takes seconds"},
	{"post_worker_gpu_waiting_seconds %s", "20", "600", "GPUWorkerUnavailable: New PoST data has waited 10m0s"},
	{"post_worker_provider_unavailable %s", "0", "1", "GPUUnavailable: The GPU set in --smeshing-opts-provider"},
	{`post_worker_gpu_worker_dropped{worker="10.0.0.7:9096",reason="stalled"} %s`, "0", "1",
		"GPUWorkerUnavailable: GPU worker 10.0.0.7:9096 was dropped"},
	{`post_worker_gpu_worker_dropped{worker="10.0.0.7:9096",reason="unreachable"} %s`, "0", "1",
		"GPUWorkerUnavailable: GPU worker 10.0.0.7:9096 was dropped"},
	{`post_worker_gpu_worker_dropped{worker="10.0.0.7:9096",reason="wrong_labels"} %s`, "0", "1",
		"WorkerResultInvalid: GPU worker 10.0.0.7:9096 returned"},
	{"activation_unknown_post_services %s", "0", "2", "PostDataWithoutKey"},
	{`certifier_requests_total{status="%s"} 1`, "400", "500", "RequestsFailing"},
	{`certifier_requests_total{status="429"} %s`, "0", "7", "Overloaded: The certifier refused 7 requests"},
	{`certifier_requests_total{status="403"} 3; certifier_requests_total{status="200"} %s`, "1", "0",
		"CertifierRejectsAll: The certifier rejected 3 proofs"},
	{`poet_request_seconds_count{operation="submit",status="%s"} 1`, "404", "503", "RequestsFailing"},
	{`bootstrap_overdue_seconds{document="beacon"} %s`, "0", "90",
		"BootstrapDocumentOverdue: Bootstrap document beacon is overdue by 1m30s"},
	{`bootstrap_published_total{document="beacon",reason="%s"} 1`, "planned", "fallback", "BeaconAtRisk"},
	{`bootstrap_requests_total{document="active_set",status="%s"} 1`, "404", "500", "RequestsFailing"},
	{"consensus_bootstrap_failed_polls %s", "2", "3", "BeaconAtRisk: The last 3 polls"},
	{"activation_weak_posts_total %s", "0", "2", "NetworkAttacked: 2 ATXs"},
	{`consensus_attacks_total{attack="extra_draws",smesher="ab12"} %s`, "0", "1",
		"NetworkAttacked: An identity is attacking the network with extra_draws: ab12"},
	{"poet_newcomer_extra_bits %s", "3", "4", "PoetFlooded: A new identity needs 4 more bits"},
	{"gossip_bus_denied_total %s", "2", "3", "NATSDeniesAccess: NATS denies gossip access"},
	{"poet_proof_delay_ratio %s", "0.1", "0.2", "PoetStopped: The PoET has no proof after 20% of the cycle gap"},
	{`consensus_bus_queue_dropped_total{subject="gossip.in.hare"} %s`, "0", "50",
		"Overloaded: consensus dropped 50 gossip.in.hare messages"},
	{`state_bus_queue_rejected_total{subject="a"} %s`, "0", "1", "Overloaded"},
	{`post_worker_bus_queue_oldest_seconds{subject="a"} %s`, "15", "16",
		"Overloaded: A message has waited 16s in the a queue of post-worker"},
	{`activation_queue_calls_total{method="a",code="%s"} 1`, "ok", "panic", "HandlerPanicked"},
	{`gossip_bus_calls_total{code="failed"} 3; gossip_bus_calls_total{code="%s"} 3`, "ok", "late", "RequestsFailing"},
	{`state_bus_panics_total{subject="a"} %s`, "0", "1", "HandlerPanicked"},
	{"gossip_clock_offset_seconds %s", "-2", "-3", "ClockWrong: The clock is 3s off"},
	{`gossip_local_messages_total{topic="hare",outcome="expired"} %s`, "0", "1", "Overloaded: Votes on hare"},
	{"consensus_outbox_oldest_seconds 1; state_outbox_oldest_seconds %s", "30", "225",
		"MessagesStuck: A message has waited 3m45s in the state outbox"},
	{"process_database_login_refused %s", "0", "1", "DatabaseLoginRefused: A Postgres login"},
	{"state_database_up 1; poet_database_up %s", "1", "0", "DatabaseDown: The node cannot use Postgres"},
	{"state_database_server_connections %s; state_database_server_connections_limit 100", "90", "95",
		"DatabaseConnectionsExhausted: Postgres is using 95%"},
	{`state_database_connections{state="%s"} 8; state_database_connections_limit 8`, "idle", "used", "Overloaded"},
	{"state_database_oldest_transaction_seconds %s", "300", "301", "LongTransaction"},
	{`state_database_query_errors_total{class="%s"} 1`, "23", "53", "DatabaseErrors"},
	{"activation_database_asynchronous_standbys %s", "0", "2",
		"StandbyAsynchronous: Commits do not wait for 2 Postgres standbys"},
	{disk + "1e12" + free + "%s", "1e11", "5e10", "DiskLow: The disk with the data directory has only 5% free"},
	{disk + "2e9" + free + "%s", "1073741824", "536870912",
		"DiskFull: The disk with the data directory has only 512 MiB free"},
	{`api_gateway_calls_total{method="/a/B",code="OK"} 3; api_gateway_calls_total{method="/a/B",code="%s"} 1`,
		"NotFound", "Internal", "RequestsFailing: 25% of calls to /a/B are failing"},
	{`api_gateway_call_seconds_bucket{le="5"} %s; api_gateway_call_seconds_bucket{le="10"} 100; ` +
		"api_gateway_call_seconds_count 100", "95", "94", "Overloaded: 6% of calls"},
	{`api_gateway_call_seconds_count{method="%s"} 1`, "/a/LayerStream", "/a/Layer", "Overloaded"},
	{`api_gateway_webhook_failing{setting="--webhook-url-file"} %s`, "0", "1", "WebhookFailing: Requests to the URL"},
	{"api_gateway_panics_total %s", "0", "1", "HandlerPanicked"},
}

func TestChecks_AtTheirThresholds(t *testing.T) {
	tested := make(map[string]bool)
	for _, c := range checks {
		require.Empty(t, findGradually(t, strings.Replace(c[0], "%s", c[1], 1)), c[3])
		found := findGradually(t, strings.Replace(c[0], "%s", c[2], 1))
		require.Len(t, found, 1, c[3])
		require.Contains(t, found[0], c[3])
		name, _, _ := strings.Cut(c[3], ":")
		tested[name] = true
	}
	for _, g := range problems.Catalogue() {
		for _, p := range g.Problems {
			require.Equal(t, p.Check != nil, tested[p.Name], p.Name)
		}
	}
}

func TestChecks_PoetWorkStalled(t *testing.T) {
	const leaves = "poet_proof_delay_ratio 0; poet_leaves "
	require.Empty(t, find(t, leaves+"0", leaves+"0"), "between rounds")
	require.Empty(t, find(t, leaves+"7", leaves+"8"))
	require.Empty(t, find(t, leaves+"7", leaves+"2"), "the next round")
	require.Len(t, find(t, leaves+"7", leaves+"7"), 1)
}

func TestSampler_CountsWithinWindow(t *testing.T) {
	missed := func(values ...string) []string {
		for i, v := range values {
			values[i] = "consensus_layers_missed_total " + v
		}
		return find(t, values...)
	}
	require.Equal(t, []string{"Overloaded: 5 layers were skipped"}, missed("2", "5", "5"))
	require.Equal(t, []string{"Overloaded: 3 layers were skipped"}, missed("2", "5", "5", "5"))
	require.Empty(t, missed("2", "5", "5", "5", "5"))
	require.Equal(t, []string{"Overloaded: 7 layers were skipped"}, missed("5", "2"), "the service restarted")
}
