package problems_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
)

// These tests run the checks on the metrics of a farm on mainnet. The monitor of the gateway tests the other problems.

var (
	mainnet  = network.Mainnet()
	calendar = atx.CalendarOf(&mainnet)

	epochStart, epochEnd = calendar.EpochStart(30), calendar.EpochStart(31)
	gapOpens, gapCloses  = calendar.RoundEnds(30), calendar.RoundStart(31)
)

// steady has a healthy value of each metric that a check reads, unless the value depends on the time.
var steady = strings.Join([]string{
	`activation_lease_changes_total{event="acquired"} 1920`, "activation_lease_renewals_failed_total 0",
	`process_unable{component="activation",cause="disk"} 0`, "process_log_lines_dropped_total 0",
	`process_failing_seconds{component="state",operation="a"} 0`, `process_disk_read_only{directory="data"} 0`,
	`process_certificate_remaining_seconds{certificate="a"} 2592000`,
	"consensus_ballots_waiting_layers 1", "state_reverts_total 0", "consensus_layers_lost_total 0",
	"consensus_layers_missed_total 0", `consensus_duties_failed_total{duty="hare"} 0`,
	"consensus_proposals_refused_layers 1", `consensus_refused_weight_ratio{rule="vrf"} 0.01`,
	"consensus_proposals_late_total 0", "consensus_proposals_invalid_total 0",
	`activation_signing_records_repaired_total{copy="file"} 0`, `activation_signatures_total{outcome="not_held"} 0`,
	`activation_poet_failing_identities{poet="a",reason=""} 0`, `activation_poet_mismatch{poet="a",setting=""} 0`,
	`activation_worker_refusals_total{worker="a"} 0`,
	"activation_key_files_lost 0", "activation_key_files_invalid 0",
	"activation_post_data_other_size 0", "activation_unknown_post_services 0",
	`activation_post_service_proofs_total{outcome="done"} 7`, `activation_post_service_fallbacks_total{to="worker"} 0`,
	// An identity of a farm waits for months for its turn at the GPUs.
	`activation_tasks_oldest_seconds{kind="PostInit",state="waiting"} 2e7`,
	`certifier_requests_total{status="200"} 1920`,
	`consensus_attacks_total{attack="a",smesher="b"} 0`, "poet_newcomer_extra_bits 1", "gossip_bus_denied_total 0",
	`post_worker_disk_slow_seconds{disk="a:d1"} 8`,
	"post_worker_gpu_waiting_seconds 0", `post_worker_gpu_worker_dropped{worker="a",reason="failed"} 0`,
	"post_worker_provider_unavailable 0",
	`poet_request_seconds_count{operation="submit",status="200"} 1920`,
	`bootstrap_overdue_seconds{document="beacon"} 0`, `bootstrap_published_total{document="beacon",reason="planned"} 1`,
	`activation_queue_calls_total{method="Queue.Finish",code="ok"} 9`,
	`bootstrap_requests_total{document="none",status="404"} 9`,
	`consensus_bus_queue_dropped_total{subject="a"} 0`, `consensus_bus_queue_rejected_total{subject="a"} 0`,
	`consensus_bus_queue_oldest_seconds{subject="a"} 2`, `consensus_bus_panics_total{subject="a"} 0`,
	`consensus_bus_calls_total{subject="a",code="ok"} 9`, "consensus_outbox_oldest_seconds 1",
	"gossip_clock_offset_seconds 0.3", `gossip_local_messages_total{topic="hare",outcome="published"} 9`,
	"process_database_login_refused 0",
	"state_database_up 1", "state_database_server_connections 60", "state_database_server_connections_limit 100",
	`state_database_connections{state="used"} 3`, "state_database_connections_limit 8",
	"state_database_oldest_transaction_seconds 20", `state_database_query_errors_total{class="23"} 4`,
	"activation_database_asynchronous_standbys 0", disk + "5e11" + free + "2e11",
	`api_gateway_calls_total{method="/a/B",code="OK"} 9`, `api_gateway_call_seconds_count{method="/a/Stream"} 9`,
	"api_gateway_panics_total 0", `api_gateway_webhook_failing{setting="a"} 0`,
	"activation_weak_posts_total 0", "consensus_bootstrap_failed_polls 1",
	"consensus_epoch_layers 4032", "consensus_effective_genesis_layer 8063",
}, "; ")

// farm has the times of a healthy node, unless a test changes one.
type farm struct {
	// beacon is how long before an epoch its bootstrap document arrives, and proving how long the PoET needs after
	// its round.
	beacon, proving time.Duration
	// From these times on, the PoET adds no leaves and the tortoise verifies no layer.
	poetStops, tortoiseStops time.Time
}

func healthyFarm() farm {
	never := epochEnd.AddDate(1, 0, 0)
	return farm{beacon: time.Hour, proving: 45 * time.Minute, poetStops: never, tortoiseStops: never}
}

func (f *farm) series(now time.Time) string {
	layer, known := calendar.Clock.LayerAt(now), 0
	if calendar.EpochStart(calendar.EpochAt(now)+1).Sub(now) <= f.beacon {
		known = 1
	}
	leaves, delay := slices.MinFunc([]time.Time{now, gapOpens, f.poetStops}, time.Time.Compare).Unix(), 0.0
	switch ended := now.Sub(gapOpens); {
	case now.After(gapCloses):
		leaves = now.Unix() - gapCloses.Unix()
	case ended > f.proving:
		leaves = 0
	case ended > 0:
		delay = float64(ended) / float64(mainnet.Poet.CycleGap)
	}
	verified := min(layer, calendar.Clock.LayerAt(f.tortoiseStops)) - 2
	// Hare fails once a day.
	return fmt.Sprintf(`%s; consensus_clock_layer %d; consensus_verified_layer %d; `+
		`consensus_beacon_known{epoch="next"} %d; consensus_hare_layers_total{outcome="failed"} %d; `+
		`consensus_hare_outputs_total{made="block"} %[2]d; `+
		`activation_tasks_total{kind="PostInit",event="done"} %[2]d; poet_leaves %[6]d; poet_proof_delay_ratio %f`,
		steady, layer, verified, known, now.Sub(epochStart)/(24*time.Hour), leaves, delay)
}

// process is the self-check of a process.
type process struct {
	sampler *problems.Sampler
	tracker *problems.Tracker
}

func newProcess() process {
	return process{problems.NewSampler(), problems.NewTracker(problems.ProcessMetric)}
}

func (p process) alerts(now time.Time, families []*dto.MetricFamily) (names []string) {
	found := p.sampler.Find(now, families)
	p.tracker.Update(now, found)
	for _, f := range found {
		if p.tracker.IsDue(f) {
			names = append(names, f.Name)
		}
	}
	return names
}

func TestMainnet_HealthyEpochIsSilent(t *testing.T) {
	f, p := healthyFarm(), newProcess()
	for now := epochStart; now.Before(epochEnd.Add(time.Hour)); {
		require.Empty(t, p.alerts(now, parse(t, f.series(now))), "%v after the start", now.Sub(epochStart))
		step := 2 * time.Hour
		for _, event := range []time.Time{gapOpens, gapCloses, epochEnd} {
			if until := event.Sub(now); until > -time.Hour && until <= step {
				step = mainnet.LayerDuration
			}
		}
		now = now.Add(step)
	}
}

// reads records the queries of a check.
type reads []problems.Query

func (all *reads) Value(q problems.Query) problems.Values {
	*all = append(*all, q)
	return nil
}

func (all *reads) Streak(q problems.Query) problems.Values { return all.Value(q) }

func (all *reads) Rise(q problems.Query, _ time.Duration) problems.Values { return all.Value(q) }

// The silence of a check means nothing if the epoch lacks its metrics.
func TestMainnet_HealthyEpochHasTheMetricsOfAllChecks(t *testing.T) {
	f := healthyFarm()
	families := parse(t, f.series(epochStart))
	for _, g := range problems.Catalogue() {
		for _, p := range g.Problems {
			var all reads
			if p.Check != nil {
				p.Check(&all)
			}
			for _, q := range all {
				require.True(t, slices.ContainsFunc(families, func(f *dto.MetricFamily) bool {
					_, ok := q.Selects(f.GetName())
					return ok
				}), "%s: add the healthy values that %s has on mainnet to steady, or to series", p.Name, q.Metric)
			}
		}
	}
}

// Each check has a row in checks. Its alert must come within a layer if it is critical, and else within three.
func TestMainnet_FaultsAreAlertsInTime(t *testing.T) {
	for _, c := range checks {
		name, _, _ := strings.Cut(c[3], ":")
		within := 3 * mainnet.LayerDuration
		if problems.Named(name).Severity == problems.Critical {
			within = mainnet.LayerDuration
		}
		p, families := newProcess(), parse(t, strings.Replace(c[0], "%s", c[2], 1))
		for now := gapOpens; !slices.Contains(p.alerts(now, families), name); now = now.Add(contract.ProblemsInterval) {
			require.Less(t, now.Sub(gapOpens), within, name)
			for _, f := range families { // a slow call is no single event
				if h := f.Metric[0].Histogram; h != nil {
					*h.SampleCount++
				}
			}
			if name == "RequestsFailing" || name == "WorkerCertificateRefused" {
				countAgain(families)
			}
		}
	}
}

// These checks depend on the times of the protocol.
func TestMainnet_DeadlinesLeaveTimeToAct(t *testing.T) {
	day := epochStart.Add(24 * time.Hour)
	for _, c := range []struct {
		name     string
		fault    func(*farm)
		from, by time.Time
	}{
		{
			"BeaconAtRisk", func(f *farm) { f.beacon = 0 }, epochEnd.Add(-time.Hour), epochEnd.Add(-50 * time.Minute),
		},
		{
			"PoetStopped",
			func(f *farm) { f.proving = 24 * time.Hour }, gapOpens.Add(time.Hour), gapCloses.Add(-10 * time.Hour),
		},
		{"PoetStopped", func(f *farm) { f.poetStops = day }, day, day.Add(10 * time.Minute)},
		{"FinalityDelayed", func(f *farm) { f.tortoiseStops = day }, day.Add(time.Hour), day.Add(2 * time.Hour)},
	} {
		f, p, now := healthyFarm(), newProcess(), c.from
		c.fault(&f)
		for ; !slices.Contains(p.alerts(now, parse(t, f.series(now))), c.name); now = now.Add(time.Minute) {
			require.True(t, now.Before(c.by), c.name)
		}
		require.True(t, now.After(c.from), c.name)
	}
}

func countAgain(families []*dto.MetricFamily) {
	for _, f := range families {
		for _, m := range f.Metric {
			if m.Counter != nil {
				*m.Counter.Value++
			}
		}
	}
}

// failuresOfAFailover has the series that rise until a standby has taken over.
var failuresOfAFailover = []string{
	`gossip_bus_calls_total{code="unavailable"}`,
	`api_gateway_calls_total{code="Unavailable"}`,
	"state_lease_renewals_failed_total",
	`activation_signatures_total{outcome="not_held"}`,
	`state_database_query_errors_total{class="connection"}`,
	`poet_request_seconds_count{status="503"}`,
	`bootstrap_requests_total{status="500"}`,
}

func TestMainnet_FailuresAreAlertsOnlyWhileTheyGoOn(t *testing.T) {
	const outage = 3 * time.Minute
	for _, series := range failuresOfAFailover {
		p := newProcess()
		var alerts []string
		for passed := time.Duration(0); passed <= outage+time.Minute; passed += contract.ProblemsInterval {
			failures := min(passed, outage).Seconds()
			alerts = p.alerts(gapOpens.Add(passed), parse(t, fmt.Sprint(series, " ", failures)))
			if passed == outage {
				require.Equal(t, []string{"RequestsFailing"}, alerts, series)
			}
		}
		require.Empty(t, alerts, series)
	}
}

func TestMainnet_BurstOfFailuresIsNoAlert(t *testing.T) {
	const burst = time.Minute
	for _, series := range failuresOfAFailover {
		p := newProcess()
		for passed := time.Duration(0); passed <= 5*time.Minute; passed += contract.ProblemsInterval {
			failures := min(passed, burst).Seconds()
			alerts := p.alerts(gapOpens.Add(passed), parse(t, fmt.Sprint(series, " ", failures)))
			require.Empty(t, alerts, "%s after %v", series, passed)
		}
	}
}
