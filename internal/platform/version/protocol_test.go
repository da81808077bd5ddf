package version

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestProtocol_FollowsTheReleaseAndTheMessages(t *testing.T) {
	before := fstest.MapFS{"tasks.proto": {Data: []byte("message Task {}")}}
	after := fstest.MapFS{"tasks.proto": {Data: []byte("message Task { uint64 id = 1; }")}}
	require.NotEqual(t, protocolOf("v1.0.0", before), protocolOf("v1.0.0", after))
	require.NotEqual(t, protocolOf("v1.0.0", before), protocolOf("v1.0.1", before))
	require.NotEqual(t, protocolOf(next, fstest.MapFS{}), Protocol(), "the definitions are embedded")
}
