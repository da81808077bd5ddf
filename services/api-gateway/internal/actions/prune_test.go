package actions

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestMove_WithoutDeleteNamesEarlierConfirmations(t *testing.T) {
	moving := activation.Dataset{Copies: []activation.Copy{{Used: true, Deletable: 1}}}
	moved := activation.Dataset{Copies: []activation.Copy{{Deletable: 1}, {Used: true}}}
	require.Contains(t, describeKeeping([]activation.Dataset{moving}), "Nothing is deleted")
	require.Contains(t, describeKeeping([]activation.Dataset{moving, moved}), "1 unused copy")
}
