package loopback

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIs(t *testing.T) {
	for _, address := range []string{"localhost", "LocalHost:80", "127.0.0.1:0", "127.8.9.10", "[::1]:9", "[::1]"} {
		require.True(t, Is(address), address)
	}
	for _, address := range []string{"", ":80", "0.0.0.0:80", "[::]:80", "192.0.2.1", "localhost.example:80"} {
		require.False(t, Is(address), address)
	}
}
