//go:build helm

package helm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_OnlyPodsWithKeysBackUp(t *testing.T) {
	const values = " --set backup.destination=s3://farm/keys,backup.recipients[0]=age1abc,backup.credentialsSecret=s3"
	for mode, withKeys := range map[string]string{"single": "node", "split": "activation"} {
		m := render(t, "smeshery", installations[mode]+values)
		require.Contains(t, m.configMap(withKeys).at("data", "config.json"), `"backup-recipients":["age1abc"]`)
		for name, pod := range m.pods() {
			hasKeys := strings.HasPrefix(name, withKeys)
			for _, part := range []string{"volumes", "containers"} {
				require.Equal(t, hasKeys, strings.Contains(fmt.Sprint(pod[part]), "backup-credentials"), name)
			}
		}
	}
}
