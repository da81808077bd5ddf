package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestStandalone_CommandsWithClientCertificates(t *testing.T) {
	needs.Suite(t)
	nodes, operators := certtest.New(t), certtest.New(t)
	operators.CommonName = "ada"
	cert, key := nodes.Issue(t)
	private := porttest.Reserve(t)
	s := harness.NewStandalone(t, "--private-api-auth=mtls", "--private-api-ca-cert", operators.File,
		"--grpc-tls-cert", cert, "--grpc-tls-key", key, "--grpc-private-listener", private)
	s.Start()
	with := func(authority *certtest.CA, args ...string) []string {
		cert, key := authority.Issue(t)
		return append(args, "--api", private, "--ca-cert", nodes.File, "--cert", cert, "--key", key)
	}
	harness.Stdout(t, with(operators, "node", "set-log-level", "debug")...)
	require.Contains(t, harness.Stdout(t, with(operators, "node", "audit")...), "ada")
	for _, args := range [][]string{with(nodes, "node", "audit"), {"node", "audit", "--api", private, "-d", s.Dir}} {
		out, err := harness.Command(t, args...).CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(out), "--ca-cert, --cert and --key")
	}
}
