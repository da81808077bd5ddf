package chaos

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// withoutEvidence makes a node that believes the lists of any peer, and assumes that its database is the only one.
var withoutEvidence = []harness.Patch{
	// Identities wait for no witness.
	{File: "services/activation/run.go", Old: "return status.LetsSign(listening)", New: "return status.Synced"},
	{File: "services/activation/run.go", Old: "== contract.EvidenceAwaited", New: "== 0 && false"},
	// Replicas count as peers.
	{File: "services/gossip/replicas.go", Old: "if s.mayHaveReplicas() {", New: "if false {"},
	// Replicas do not notice another database.
	{File: "app/node/samedatabase.go", Old: "return sharesServers &&", New: "return false && sharesServers &&"},
	{File: "services/activation/internal/keys/guard/verify.go", Old: "if hasOtherDatabase {", New: "if false {"},
}

// withoutHistory makes a node that also ignores the ATXs that its database lacks. Any restore can cancel its
// identities, so it could not show that the stale peers of faultsOfEvidence have an effect. That needs two binaries.
var withoutHistory = slices.Concat(withoutEvidence, []harness.Patch{
	// No peer lists the current epoch after a start.
	{File: "services/gossip/internal/syncing/syncer.go", Old: "s.followGaps(ctx)", New: ""},
	{File: "services/activation/run.go", Old: "status.Synced && status.Listed", New: "status.Synced"},
	// An ATX builds on the last one in the database, whatever the signing record and the copy beside the keys have.
	{File: "services/activation/internal/keys/guard/sign.go", Old: "ok && r.EndsWith(g.prefix, stored)", New: "ok"},
	{File: smeshing + "chain.go", Old: "if !hasSigned ||", New: "if true || !hasSigned ||"},
	{File: smeshing + "restore.go", Old: "lastStored == nil || lastStored.PublishEpoch < b.ATX.Publish", New: "false"},
	// A restart of the network accepts other PoST parameters.
	{File: "app/launch/restart.go", Old: "n.verifyProofs(ctx, o)", New: "error(nil)"},
})

const smeshing = "services/activation/internal/scheduler/smeshing/"

func TestUnprotected_PatchesApply(t *testing.T) { harness.Overlay(t, withoutHistory) }

func TestUnprotected_WithoutHistory(t *testing.T) { requireProofs(t, withoutHistory, faultsOfHistory) }

func TestUnprotected_WithoutEvidence(t *testing.T) {
	requireProofs(t, withoutEvidence, faultsOfEvidence)
}

// requireProofs requires that the observer finds the proof of each scenario, if the farm's binary has some patches.
func requireProofs(t *testing.T, patches []harness.Patch, scenarios []scenario) {
	needs.Suite(t)
	binary := harness.BuildPatched(t, patches) // before any network runs, because it takes all cores
	t.Parallel()
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, s.layersPerEpoch)
			w.binary = binary
			w.runUntilProof(s)
			w.passLayers(1) // the founder's own proof may arrive before the message that it is about
			proofs := strings.Join(w.observer.Proofs(), "\n")
			t.Log(proofs)
			require.Contains(t, proofs, s.proof)
		})
	}
}

// proofFound is the panic with which requireNoProof leaves a scenario. The later steps would wait in vain for
// identities that are cancelled.
type proofFound struct{}

// runUntilProof runs a scenario up to the check at which TestKnownFaults would fail.
func (w *world) runUntilProof(s scenario) {
	defer func() {
		if cause := recover(); cause != nil && cause != (proofFound{}) {
			panic(cause)
		}
	}()
	w.expectsProof = true
	s.run(w)
	w.requireNoProof(w.t)
	require.Fail(w.t, "the scenario has ended without a proof, so it would not notice that the protection is missing")
}
