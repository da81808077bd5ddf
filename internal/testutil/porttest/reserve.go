package porttest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/ports"
)

// Reserve returns an address of ports.Reserve, which is released when the test ends.
func Reserve(t testing.TB) string {
	t.Helper()
	address, release, err := ports.Reserve(t.Context())
	require.NoError(t, err)
	t.Cleanup(release)
	return address
}
