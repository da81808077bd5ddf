package node

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
)

func TestRules_AnUnknownVersionStopsTheHistoryInTheLayerBeforeIt(t *testing.T) {
	params := network.Mainnet()
	lastLayer := params.Clock().Start(params.FirstLayer(9) - 1)
	check := func(service string, next network.RuleSwitch, now time.Time) error {
		params.RuleVersions = network.RuleSchedule{next}
		cfg := Config{Network: params, Now: func() time.Time { return now }}
		n := &Node{cfg: cfg, modules: []module{{name: service}}}
		return n.checkRulesAreKnown()
	}
	unknown := network.RuleSwitch{Epoch: 9, Version: network.LatestRules + 1}
	require.NoError(t, check(contract.StateService, unknown, lastLayer.Add(-time.Second)))
	require.ErrorIs(t, check(contract.StateService, unknown, lastLayer), ErrUnknownRules)
	require.NoError(t, check(contract.APIService, unknown, lastLayer))
	known := network.RuleSwitch{Epoch: 9, Version: network.LatestRules}
	require.NoError(t, check(contract.StateService, known, lastLayer))
	unknown.Epoch = math.MaxUint32
	require.NoError(t, check(contract.StateService, unknown, lastLayer))
}
