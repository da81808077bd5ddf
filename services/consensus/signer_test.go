package consensus_test

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/signer"
)

func TestSigner_FollowsAMovedIdentity(t *testing.T) {
	n := newLiveNet(t, liveParams(), 1)
	s := signer.New(db.Postgres(n.rows, nil, nil), n.connect(contract.ConsensusService),
		func() bool { return true }, slog.New(slog.DiscardHandler))
	move := func() wire.NodeID {
		n.exec("UPDATE activation.lease SET holder = 'gone/1'")
		require.NoError(t, s.Refresh(t.Context()))
		n.exec("UPDATE activation.lease SET holder = 'main/1'")
		return s.Identities()[0]
	}
	proofs := s.Prove(t.Context(), []contract.VRFItem{{NodeID: wire.NodeID{1}}, {NodeID: move()}})
	require.Equal(t, contract.SignNotHeld, proofs[0].Outcome)
	require.Equal(t, contract.Signed, proofs[1].Outcome)

	ballot := contract.SignItem{
		NodeID: move(), Domain: uint8(signing.Ballot), Body: codec.MustEncode(&wire.BallotMetadata{}),
	}
	require.Equal(t, contract.Signed, s.Sign(t.Context(), []contract.SignItem{ballot})[0].Outcome)
}
