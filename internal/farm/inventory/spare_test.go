package inventory

import (
	"testing"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestRemoval_ACopyWithoutADecisionKeepsItsDisk(t *testing.T) {
	disk := new(read.Disk)
	undecided := &Copy{Copy: new(read.Copy), On: disk}
	plan := &Plan{Copies: []*Copy{undecided}}
	require.Positive(t, plan.bytesLeftOn(disk))
	require.False(t, undecided.IsRedundant())
}
