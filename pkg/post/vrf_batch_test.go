package post

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheckNonces_JudgesEachClaimByItsOwnLabel(t *testing.T) {
	labeler, err := NewLabeler(Scrypt{N: 2, R: 1, P: 1})
	require.NoError(t, err)
	claims := make([]NonceClaim, 2*maxLanes+1)
	for i := range claims {
		claims[i] = NonceClaim{NodeID: [32]byte{byte(i)}, NumUnits: 1, LabelsPerUnit: 16, Nonce: uint64(i)}
	}
	claims[3].NumUnits = 0
	valid := 0
	for i, err := range labeler.CheckNonces(claims) {
		require.Equal(t, labeler.CheckNonce(&claims[i]), err)
		if err == nil {
			valid++
		}
	}
	require.Positive(t, valid)
	require.Less(t, valid, len(claims)-1)
}
