package cli

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation"
	postworker "github.com/smeshery/smeshery/services/post-worker"
)

func TestSmeshingAndWorker_FromSettings(t *testing.T) {
	settings := func(file string) *config.Config {
		cfg, _, err := config.Resolve(config.Input{File: []byte(file)})
		require.NoError(t, err)
		return cfg
	}
	many, one := t.TempDir(), t.TempDir()
	require.NoError(t, keyfile.Store(many, keyfile.Identity{Name: "a.key", Key: signing.NewKey([32]byte{1})}))
	require.NoError(t, keyfile.Store(one, keyfile.Identity{Name: keyfile.LocalName, Key: signing.NewKey([32]byte{2})}))

	plain := settings(`{}`)
	require.False(t, smeshingOf(plain, many).Off, "identities of post-services smesh when these connect")
	require.True(t, smeshingOf(plain, one).Off, "a supervised identity waits for its operator")
	require.False(t, smeshingOf(settings(`{"smeshing": {"smeshing-start": true}}`), one).Off)
	require.Equal(t, postworker.Config{MaxFileSize: 4 << 30}, workerOf(plain))

	changed := settings(`{
		"poet": {"retry-max": 4, "retry-delay": "3s"},
		"certifier": {"client": {"max-retries": 2, "retry-delay": "5s", "max-retry-delay": "9s"}},
		"smeshing": {
			"smeshing-opts": {"smeshing-opts-numunits": 7, "smeshing-opts-maxfilesize": 2048, "smeshing-opts-provider": 1},
			"smeshing-proving-opts": {"smeshing-opts-proving-nonces": 32, "smeshing-opts-proving-threads": 3}
		}
	}`)
	require.Equal(t, activation.Smeshing{
		InitKeys: keyfile.Patterns{keyfile.LocalName}, Units: 7, MaxRetries: 4, RetryDelay: 3 * time.Second,
		CertifierRetries: 2, CertifierRetryDelay: 5 * time.Second, CertifierMaxRetryDelay: 9 * time.Second,
	}, smeshingOf(changed, many))
	require.Equal(t, postworker.Config{MaxFileSize: 2048, Nonces: 32, Threads: 3, Providers: []uint32{1}}, workerOf(changed))
}
