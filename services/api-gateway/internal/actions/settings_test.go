package actions

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestWithKeys_LetsNoChangeStopHalfway(t *testing.T) {
	type list = []*activation.IdentityStep
	working := &activation.IdentityStep{Step: activation.StepProve}
	retired := &activation.IdentityStep{Step: activation.StepRetired}
	lost := &activation.IdentityStep{Step: activation.StepNoKey, Name: "lost.key"}

	present, err := withKeys(list{retired, working})
	require.NoError(t, err)
	require.Equal(t, list{working}, present)
	_, err = withKeys(list{working, lost})
	require.ErrorContains(t, err, "lacks the key of lost.key")
	_, err = withKeys(list{retired, retired})
	require.ErrorContains(t, err, "are retired")
}
