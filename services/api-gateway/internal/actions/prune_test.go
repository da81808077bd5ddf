package actions

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm"
)

func TestMove_WithoutDeleteNamesEarlierConfirmations(t *testing.T) {
	moving := farm.Dataset{Copies: []farm.Copy{{Used: true, Deletable: 1}}}
	moved := farm.Dataset{Copies: []farm.Copy{{Deletable: 1}, {Used: true}}}
	require.Contains(t, describeKeeping([]farm.Dataset{moving}), "Nothing is deleted")
	require.Contains(t, describeKeeping([]farm.Dataset{moving, moved}), "1 unused copy")
}
