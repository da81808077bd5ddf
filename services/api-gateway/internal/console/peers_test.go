package console

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

func TestPeers_ShowWhoIsReadyForASwitch(t *testing.T) {
	c := &Console{Options: Options{Node: &node.Node{Network: network.Mainnet()}}}
	require.NoError(t, c.parseTemplates())
	peers := []contract.HostPeer{{ID: "a", Rules: "smeshery-rules/1 5:1"}, {ID: "b"}}
	schedule := network.RuleSchedule{{Epoch: 5, Version: network.StrictRules}}
	view := peersView{HostReply: contract.HostReply{ID: "self", Peers: peers}, Schedule: schedule}
	var html strings.Builder
	require.NoError(t, c.templates["peers"].ExecuteTemplate(&html, "view", &frame{Data: view}))
	require.Contains(t, html.String(), "Rules: version 1 from epoch 5. Peers that claim to be ready: 1 of 2.")
	require.Contains(t, html.String(), ">other file<")
}
