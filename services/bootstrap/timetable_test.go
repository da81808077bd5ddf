package bootstrap

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
)

func TestTimetable_Due(t *testing.T) {
	lead := func(p network.Params, kind bootstrap.Suffix) time.Duration {
		return timetable{&p}.start(30).Sub(timetable{&p}.due(30, kind))
	}
	require.Equal(t, 6*time.Hour, lead(network.Mainnet(), bootstrap.BeaconOnly))
	require.Equal(t, 2*time.Hour, lead(network.Mainnet(), bootstrap.ActiveSetOnly))
	slow := network.Fastnet()
	require.Equal(t, slow.LayerDuration, lead(slow, bootstrap.BeaconOnly))
	slow.Beacon.ProposalDuration += 20 * time.Second // the protocol now takes 44 s of 60
	require.Equal(t, 8500*time.Millisecond, lead(slow, bootstrap.BeaconOnly))
	require.Equal(t, slow.LayerDuration, lead(slow, bootstrap.ActiveSetOnly))
}

func TestTimetable_ProtocolNeedsAWholeEpoch(t *testing.T) {
	p := network.Fastnet()
	require.False(t, timetable{&p}.hasProtocol(2))
	require.True(t, timetable{&p}.hasProtocol(3))
	p.Restored = 41
	require.False(t, timetable{&p}.hasProtocol(11))
	require.True(t, timetable{&p}.hasProtocol(12))
}

func TestTimetable_ProtocolEndsWithTheStrictRules(t *testing.T) {
	p := network.Fastnet()
	p.RuleVersions = network.RuleSchedule{{Epoch: 5, Version: network.StrictRules}}
	require.True(t, timetable{&p}.hasProtocol(4))
	require.False(t, timetable{&p}.hasProtocol(5))
}
