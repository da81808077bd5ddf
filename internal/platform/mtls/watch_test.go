package mtls_test

import (
	"crypto/tls"
	"math"
	"net"
	"os"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
)

func daysLeft(t *testing.T) map[string]int {
	registry := prometheus.NewRegistry()
	registry.MustRegister(mtls.Metrics())
	families, err := registry.Gather()
	require.NoError(t, err)
	days := make(map[string]int)
	for _, m := range families[0].Metric {
		days[m.Label[0].GetValue()] = int(math.Round(m.Gauge.GetValue() / 86400))
	}
	return days
}

func TestMetrics_HasFilesAndPeers(t *testing.T) {
	ca := certtest.New(t)
	issue := func(name string, days int) (f mtls.Files) {
		f.CA, ca.CommonName = ca.File, name
		f.Cert, f.Key = ca.IssueUntil(t, time.Now().AddDate(0, 0, days))
		return f
	}
	server, client := issue("server", 10), issue("client", 20)
	dialing, err := client.LoadClient("localhost")
	require.NoError(t, err)
	serving, err := server.Load()
	require.NoError(t, err)
	a, b := net.Pipe()
	accepted := make(chan error, 1)
	go func() { accepted <- tls.Server(a, serving).HandshakeContext(t.Context()) }()
	require.NoError(t, tls.Client(b, dialing).HandshakeContext(t.Context()))
	require.NoError(t, <-accepted)
	require.Subset(t, daysLeft(t),
		map[string]int{server.Cert: 10, client.Cert: 20, "of the peer server": 10, "of the peer client": 20})

	renewed := issue("server", 900)
	require.NoError(t, os.Rename(renewed.Cert, server.Cert))
	require.Equal(t, 10, daysLeft(t)[server.Cert], "it still serves the old pair")
	require.NoError(t, os.Rename(renewed.Key, server.Key))
	require.NoError(t, os.Remove(client.Cert))
	require.Subset(t, daysLeft(t), map[string]int{server.Cert: 900, client.Cert: 20})
}
