package triage

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlainText_KeepsTheAttemptThatMatters(t *testing.T) {
	const withoutTLS = "failed to connect:\n\tdb:5432 (db): tls error: server refused TLS connection"
	require.Equal(t, "failed to connect: db:5432: wrong password", PlainText(withoutTLS+"\n\tdb:5432: wrong password"))
	require.Contains(t, PlainText(withoutTLS), "refused TLS")
}
