package monitor

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestCheckRules_NamesTheDeadlineAndOnlyWarns(t *testing.T) {
	unknown := network.RuleSchedule{{Epoch: 9, Version: network.LatestRules + 1}}
	for expected, c := range map[string]struct {
		local   network.RuleSchedule
		lacked  network.RuleVersion
		current wire.EpochID
	}{
		"Upgrade before epoch 9":                               {local: unknown, lacked: 1, current: 8},
		"Upgrade now":                                          {local: unknown, current: 9},
		"Update the network config before epoch 8":             {lacked: 1, current: 7},
		"Upgrade and update the network config before epoch 8": {lacked: network.LatestRules + 1, current: 7},
		"this node will miss a rule switch":                    {lacked: 1, current: 8},
		"this node has missed a rule switch":                   {lacked: 1, current: 9},
	} {
		params := network.Mainnet()
		params.RuleVersions = c.local
		health := nodeHealth{peers: contract.GossipReply{LackedVersion: uint32(c.lacked), LackedEpoch: 9}}
		health.layers.Current = params.FirstLayer(c.current)
		found := health.checkRules(&params)
		require.Len(t, found, 1, expected)
		require.Contains(t, found[0].String(), expected)
		require.Equal(t, problems.Warning, found[0].Severity)
		require.Empty(t, found[0].CanCause)
	}
	schedule := network.RuleSchedule{{Epoch: 9, Version: network.StrictRules}}
	require.Empty(t, new(nodeHealth).checkRules(&network.Params{RuleVersions: schedule}))
}

func TestListPeers_CountsThePeersThatAreReady(t *testing.T) {
	host := &contract.HostReply{Peers: []contract.HostPeer{{ID: "a", Rules: "smeshery-rules/1 5:1"}, {ID: "b"}}}
	list := describeHost(host, network.RuleSchedule{{Epoch: 5, Version: network.StrictRules}})
	require.EqualValues(t, 1, list.ReadyPeers)
	require.Equal(t, map[uint32]uint32{5: 1}, list.RuleVersions)
	require.Equal(t, list.RuleVersions, list.Peers[0].RuleVersions)
	require.Equal(t, "ready", list.Peers[0].Readiness)
	require.Equal(t, "other file", list.Peers[1].Readiness)
}
