package main

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestChartValues_HaveTheirComments(t *testing.T) {
	tree := fstest.MapFS{
		"deploy/helm/smeshery/values.yaml": {Data: []byte(`# Of the file.

p2p:
  # One | two,
  # or *.
  service: {type: ClusterIP}
`)},
		"deploy/monitoring/values.yaml": {Data: []byte("labels: {}\n")},
	}
	var p page
	require.ErrorIs(t, chartValues(&p, tree), errNoComment)
	require.Contains(t, p.String(), "|\n| `p2p.service` | `{type: ClusterIP}` | One \\| two, or \\*. |\n")
}
