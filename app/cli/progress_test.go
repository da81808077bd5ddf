package cli

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBar_ShowsNoSpeedOfZero(t *testing.T) {
	b := bar{step: "epochs", done: 2, total: 1e6, began: time.Now().Add(-time.Minute)}
	require.NotContains(t, b.line(), "/s")
	b.done = 1e5
	require.Contains(t, b.line(), "/s")
}
