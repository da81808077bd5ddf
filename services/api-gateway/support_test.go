package apigateway_test

import (
	"io"
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/diagnostics"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestDiagnostics_ComeFromEachProcessOverNATS(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	g := start(t)
	process := func(name string, services ...string) *diagnostics.Process {
		p := &diagnostics.Process{
			Name: name, Settings: func() ([]byte, error) { return []byte("https://ada:hunter2@" + name), nil },
			Metrics: telemetry.NewRegistry(), Log: telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
		}
		for _, service := range services {
			require.NoError(t, p.Serve(t.Context(), g.Connect(service)))
		}
		return p
	}
	process("a", contract.StateService, contract.ConsensusService)
	process("b", contract.APIService)
	own := process("c", contract.APIService)

	var settings []string
	require.NoError(t, own.Collect(t.Context(), g.Connect(contract.APIService), func(name string, text []byte) error {
		if path.Base(name) == "settings.json" {
			settings = append(settings, path.Dir(name)+" "+string(text))
		}
		return nil
	}))
	require.Equal(t, []string{"processes/a https://a", "processes/b https://b", "processes/c https://c"}, settings)
}
