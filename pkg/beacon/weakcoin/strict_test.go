package weakcoin

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestStrict_EachUnitHasOneDraw(t *testing.T) {
	params := NewParams(4)
	params.Strict = strict.Rules{From: 1}
	coin := New(params, anyone{})
	coin.StartEpoch(3)
	coin.StartRound(1)
	toss := func(unit uint32, proof wire.VrfSignature) Class {
		return coin.Handle(codec.MustEncode(&wire.WeakCoinMessage{Epoch: 3, Round: 1, Unit: unit, VRFSignature: proof}))
	}
	drawer := vrf.NewDrawer([32]byte{1})
	proof := drawer.Prove(nil, 0)
	require.Equal(t, BadSignature, toss(0, drawer.Prove(nil, 1)))
	require.Equal(t, NoAllowance, toss(anyone{}.Units(wire.NodeID{}, 3), proof))
	require.Equal(t, Accepted, toss(0, proof))
	clear(proof[48:]) // as small as another nonce could ever make it
	require.Equal(t, NotSmallest, toss(0, proof))
}
