package mtls

import (
	"crypto/x509"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWatchlist_RenewedPeerHidesNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &watchlist{all: make(map[string]watched)}
		old, renewed := new(x509.Certificate), &x509.Certificate{NotAfter: time.Now()}
		for range 3 {
			l.put("gpu", watched{cert: old, peer: true})
			l.put("gpu", watched{cert: renewed, peer: true})
			time.Sleep(peerMemory / 2)
			require.Same(t, old, l.current("gpu"))
		}
		time.Sleep(peerMemory / 2)
		require.Same(t, renewed, l.current("gpu"))
	})
}
