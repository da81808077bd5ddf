package errtext_test

import (
	"crypto/tls"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errtext"
)

func TestTLSAlert_OfARealHandshake(t *testing.T) {
	near, far := net.Pipe()
	defer near.Close()
	go tls.Server(far, &tls.Config{}).Handshake() // it has no certificate
	handshake := func() error { return tls.Client(near, &tls.Config{ServerName: "server"}).Handshake() }
	require.True(t, errtext.TLSAlert(handshake()))
	require.NoError(t, far.Close())
	require.False(t, errtext.TLSAlert(handshake()))
}
