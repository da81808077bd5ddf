package p2p

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
)

func TestDescribe_HasTheRulesThatAPeerAnnounces(t *testing.T) {
	schedule := network.RuleSchedule{{Epoch: 5, Version: network.StrictRules}}
	client, _ := pair(t, func(c *Config) { c.Network.RuleVersions = schedule }, nil)
	announced := func() bool { return client.Describe().Peers[0].Rules == "smeshery-rules/1 5:1" }
	require.Eventually(t, announced, patience, tick)
}
