package failover

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// healWithin is how long a node may need until it works without the failed process.
const healWithin = 30 * time.Second

// Cells mostly wait for layers, so three nodes share them.
func TestMatrix(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	harness.Program(t)
	for i, components := range [][]string{
		{"activation", "consensus"},
		{"gossip", "poet", "post-worker", "api-gateway"},
		{"primary", "nats", "state", "standby"},
	} {
		// The name becomes part of a path for --disk, which takes a list with commas.
		t.Run(strings.Join(components, "+"), func(t *testing.T) {
			t.Parallel()
			n := &node{Redundant: harness.StartRedundant(t, i+1), lost: make(map[int]bool)}
			defer n.Stop() // before its databases
			n.awaitRewards(t)
			for _, component := range components {
				for _, fault := range faultsOf(component) {
					t.Run(component+"_"+string(fault), func(t *testing.T) { n.cell(t, component, fault) })
				}
			}
			n.requireIncome(t)
		})
	}
}

// faultsOf leaves out the links that a component does not have.
func faultsOf(component string) []harness.Fault {
	faults := []harness.Fault{harness.Frozen, harness.Killed, harness.ReadOnly}
	switch component {
	case "nats", "post-worker":
		return append(faults, harness.CutFromNATS)
	case "primary", "standby":
		return append(faults, harness.CutFromPostgres)
	case "activation":
		faults = append(faults, harness.HungKeys, harness.FrozenInTransaction)
	case "consensus", "state":
		faults = append(faults, harness.FrozenInTransaction)
	}
	return append(faults, harness.CutFromNATS, harness.CutFromPostgres)
}

// disables reports whether a fault keeps a component from its work.
func disables(fault harness.Fault, component string) bool {
	switch fault {
	case harness.ReadOnly:
		writesNoFiles := []string{"consensus", "state", "gossip", "post-worker", "api-gateway", "nats"}
		return !slices.Contains(writesNoFiles, component)
	case harness.CutFromNATS:
		return component != "poet"
	default:
		return true
	}
}

// cell injects a fault at the worst moment, just before a layer. The fault lasts until a layer is complete in spite
// of it.
func (n *node) cell(t *testing.T, component string, fault harness.Fault) {
	n.awaitWhole(t)
	layer := n.LayerAt(time.Now().Add(time.Second)) + 1
	<-time.After(time.Until(n.LayerStart(layer).Add(-time.Second)))
	victim, failed := n.Busiest(component), ""
	if disables(fault, component) {
		failed = victim
	}
	injected := time.Now()
	defer n.Inject(victim, fault)()
	if fault == harness.FrozenInTransaction { // that has waited for one
		injected = time.Now()
	}
	t.Logf("%s is %s at %s, for layer %d", victim, fault, injected.Format(time.TimeOnly), layer)
	healing := n.watch(t, failed)
	lost := 0
	for ; lost < 3 && !n.completes(layer+lost); lost++ {
		n.lost[layer+lost] = true
	}
	took := max(healing().Sub(injected), n.proposed(layer).Sub(injected))
	t.Logf("result: %s, %s: healed in %.0f s, lost %d layers", component, fault, took.Seconds(), lost)
	assert.LessOrEqual(t, took, healWithin)
	assert.LessOrEqual(t, lost, 1)
	assert.EventuallyWithT(t, func(t *assert.CollectT) { n.checkReports(t, component, victim, fault) },
		harness.RedundantLayer, poll) // problems have delays
}

// checkReports compares what the node says with what the test knows.
func (n *node) checkReports(t *assert.CollectT, component, victim string, fault harness.Fault) {
	status, err := n.StatusWithout(victim)
	require.NoError(t, err)
	assert.True(t, status.Synced)
	var critical, expected []string
	for _, p := range status.Problems {
		assert.NotContains(t, p.Summary, "expired before they were published")
		// The report of a process without Postgres may or may not be due yet.
		if p.Critical && (p.Alert != "DatabaseDown" || fault != harness.CutFromPostgres) {
			critical = append(critical, p.Alert)
		}
	}
	if fault == harness.HungKeys || fault == harness.ReadOnly && (component == "activation" || component == "poet") {
		expected = []string{"ProcessUnable"}
	}
	assert.Equal(t, expected, critical)
	// A standalone node is rewarded without gossip. Votes that it has published too late are a problem.
	for _, replica := range []string{"consensus-1", "consensus-2"} {
		if replica != victim {
			metrics, err := n.Page(replica, "metrics")
			require.NoError(t, err)
			assert.True(t, strings.Contains(metrics, "consensus_unpublished_messages 0\n"), "all votes are published")
		}
	}
	n.checkProbes(t, component, victim, fault)
}

// checkProbes checks what a replica that still runs reports to Kubernetes.
func (n *node) checkProbes(t *assert.CollectT, component, victim string, fault harness.Fault) {
	if fault == harness.HungKeys {
		assert.ErrorContains(t, n.Probe(victim, "healthz"), "the disk does not respond")
	}
	running := fault == harness.ReadOnly || fault == harness.CutFromNATS || fault == harness.CutFromPostgres
	if running && slices.Contains(harness.Services, component) {
		assert.NoError(t, n.Probe(victim, "healthz"), "a restart would not help")
		// A PoET serves its members without a disk.
		ready := !disables(fault, component) || component == "poet" && fault == harness.ReadOnly
		assert.Equal(t, ready, n.Probe(victim, "readyz") == nil, "ready")
	}
}
