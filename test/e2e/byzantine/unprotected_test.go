package byzantine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// withoutBounds removes the protections that a network has even without the strict rules.
var withoutBounds = []harness.Patch{
	{ // The active set of another epoch leaves hare without a committee.
		File: "pkg/eligibility/activeset.go",
		Old:  "case errors.Is(err, ErrForeignSet):", New: "case false:",
	},
	{ // Proofs of malfeasance against keys without an ATX are stored.
		File: "services/activation/internal/validator/intake/malfeasance.go",
		Old:  "if hasATX {", New: "if hasATX || true {",
	},
	{ // PoET proofs that no ATX names are never deleted.
		File: "services/activation/internal/db/poets.go",
		Old:  "MaxUnclaimedBytes = 64 << 20", New: "MaxUnclaimedBytes = 1 << 30",
	},
	{ // The PoET registers any number of new keys for the least work.
		File: "services/poet/internal/registry/newcomers.go",
		Old:  "case e.shown.ExtraBits >= required:", New: "case true:",
	},
}

func TestUnprotected_PatchesApply(t *testing.T) { harness.Overlay(t, withoutBounds) }

func TestUnprotected_AdversarySucceeds(t *testing.T) {
	needs.Suite(t)
	unprotected := setup{
		binary: harness.BuildPatched(t, withoutBounds), // before any network runs, because it takes all cores
		// The new keys fill more than a round of the other networks. Without further places, the honest identities
		// would have no ATX, and the strategies nothing to attack.
		poetPlaces: 2 * poetPlaces,
		// Each tick gives outnumber as many proofs as all honest identities have, and it needs nine times as many.
		// After a PoET round that got little CPU time, a twentieth of the weight has fewer ticks.
		minTicks: 14,
	}
	t.Parallel()
	a := newAdversary(launch(t, unprotected, "--allow-go-spacemesh"))
	require.Subset(t, a.play(),
		[]string{"greedy", "false state", "repeats in hare", "foreign set", "combined", splitBeacon,
			storedAccusations, storedRounds, filledRound})
}
