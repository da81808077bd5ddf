package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/config"
)

// Only the first activation process listens for post-services.
func TestPostListeners_OnlyInFirstActivation(t *testing.T) {
	args := []string{"--grpc-post-listener", "127.0.0.1:9094", "--grpc-tls-listener", "127.0.0.1:9095"}
	cfg, _, err := config.Resolve(config.Input{Optional: true, Args: args})
	require.NoError(t, err)
	listeners := func(process string) (plain, tls string) {
		settings, _, err := config.Resolve(config.Input{Optional: true, Args: append(args, postListeners(cfg, process)...)})
		require.NoError(t, err)
		p := postServices(settings)
		return p.Plain, p.TLS
	}
	for process, want := range map[string][2]string{
		"activation-1": {"127.0.0.1:9094", "127.0.0.1:9095"}, "activation-2": {}, "api-gateway": {"127.0.0.1:9094", "127.0.0.1:9095"},
	} {
		plain, tls := listeners(process)
		require.Equal(t, want, [2]string{plain, tls}, process)
	}
}
