package events

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestDecode_AllKinds(t *testing.T) {
	for kind, empty := range kinds {
		m, err := New(contract.ConsensusService, time.Unix(9, 0).UTC(), "7", empty())
		require.NoError(t, err)
		require.Equal(t, "events.consensus."+kind, m.Subject)
		var e contract.Event
		require.NoError(t, protobuf.Unmarshal(m.Body, &e))
		require.Equal(t, kind, e.Kind)
		body, err := Decode(e)
		require.NoError(t, err)
		require.Equal(t, empty(), body)
	}
}

func TestDecode_Proposal(t *testing.T) {
	sent := &Proposal{Status: ProposalIncluded, ID: wire.ProposalID{1}, Node: wire.NodeID{2}, Layer: 3, Body: []byte{4}}
	data, err := protobuf.Marshal(sent)
	require.NoError(t, err)
	got, err := Decode(contract.Event{Kind: sent.Kind(), Data: data})
	require.NoError(t, err)
	require.Equal(t, sent, got)
}

func TestDecode_UnknownAndInvalid(t *testing.T) {
	body, err := Decode(contract.Event{Kind: "of the next release"})
	require.NoError(t, err)
	require.Nil(t, body)
	_, err = Decode(contract.Event{Kind: "proposal", Data: []byte{0x08}})
	require.Error(t, err)
}
