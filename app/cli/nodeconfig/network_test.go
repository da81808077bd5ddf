package nodeconfig

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

func TestFiles_CompletesConfigWithTheNetworkOfTheEnvironment(t *testing.T) {
	t.Setenv(networkVariable, "shared")
	for given, expected := range map[string]string{
		"":                             "",
		"--config=own":                 "--config=own --network=shared",
		"--config=own --network=other": "--config=own --network=other",
	} {
		set := pflag.NewFlagSet("", pflag.ContinueOnError)
		set.String("config", "", "")
		NetworkFlag(set)
		require.NoError(t, set.Parse(strings.Fields(given)))
		require.Equal(t, expected, strings.Join(Files(set), " "), given)
	}
}
