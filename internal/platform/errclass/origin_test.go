package errclass

import (
	"fmt"
	"io"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
)

func TestOrigin_IsUniqueForEachClass(t *testing.T) {
	seen := make(map[Class]bool)
	for _, classes := range origins {
		for _, class := range classes {
			require.False(t, seen[class], class)
			seen[class] = true
		}
	}
}

func TestOrigin_OfNATSThatHangsUp(t *testing.T) {
	before := fmt.Errorf("%w: %w", nats.ErrTLS, io.EOF)
	after := fmt.Errorf("%w: connection closed by remote after TLS handshake: %w", nats.ErrTLS, syscall.EPIPE)
	require.Equal(t, OfNATS, Of(before).Origin())
	require.Equal(t, OfCredentials, Of(after).Origin())
}
