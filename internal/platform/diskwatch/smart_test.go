package diskwatch

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// The exit statuses are those of the section "Exit status" in the manual of smartctl.
func TestIsFailing_ReadsTheExitStatus(t *testing.T) {
	for _, c := range []struct {
		name             string
		status           int
		failing, unknown bool
	}{
		{name: "healthy"},
		{name: "no permission, or asleep", status: 2, unknown: true},
		{name: "failing", status: 8, failing: true},
		{name: "failing, with attributes below their thresholds", status: 24, failing: true},
		{name: "old errors in its log", status: 64},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			script := fmt.Appendf(nil, "#!/bin/sh\n[ \"$3\" = /dev/sdx ] && exit %d\n", c.status)
			require.NoError(t, os.WriteFile(filepath.Join(dir, "smartctl"), script, 0o700))
			t.Setenv("PATH", dir)
			failing, err := IsFailing(t.Context(), "sdx")
			require.Equal(t, c.unknown, err != nil, "%v", err)
			require.Equal(t, c.failing, failing)
		})
	}
}

func TestIsFailing_WithoutSmartctl(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := IsFailing(t.Context(), "sdx")
	require.ErrorIs(t, err, exec.ErrNotFound)
}
