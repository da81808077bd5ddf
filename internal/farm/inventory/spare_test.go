package inventory

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm"
)

func TestRemoval_ACopyWithoutADecisionKeepsItsDisk(t *testing.T) {
	disk := new(farm.Disk)
	undecided := &Copy{Copy: new(farm.Copy), On: disk}
	plan := &Plan{Copies: []*Copy{undecided}}
	require.Positive(t, plan.bytesLeftOn(disk))
	require.False(t, undecided.IsRedundant())
}
