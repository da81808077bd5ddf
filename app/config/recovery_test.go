package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheck_Recovery(t *testing.T) {
	standalone := func(args ...string) *Config {
		return resolve(t, `{"preset":"standalone","smeshing":{"smeshing-start":false}}`, args...)
	}
	const uri, layer = "recovery.recovery-uri", "recovery.recovery-layer"
	before := problems(standalone())
	for _, c := range []struct {
		args []string
		want []string
	}{
		{[]string{"--recovery-uri", "https://there.example/snapshot-9", "--recovery-layer", "12"}, nil},
		{[]string{"--recovery-uri", "http://127.0.0.1:1/s"}, []string{layer}},
		{[]string{"--recovery-uri", "file:///tmp/snapshot-9", "--recovery-layer", "12"}, []string{uri}},
		{[]string{"--recovery-uri", "snapshot-9"}, []string{uri, layer}},
	} {
		require.Subset(t, append(before, c.want...), problems(standalone(c.args...)), c.args)
		require.Subset(t, problems(standalone(c.args...)), c.want, c.args)
		require.Empty(t, standalone(c.args...).Ignored())
	}
	require.Equal(t, []string{layer}, standalone("--recovery-layer", "12").Ignored(), "it has no effect without a URI")
}

func TestNotes_NoneForTheFileOfANetwork(t *testing.T) {
	node, _, err := Resolve(Input{File: []byte("{}")})
	require.NoError(t, err)
	file, _, err := node.Public()
	require.NoError(t, err)
	worker, _, err := Resolve(Input{File: file})
	require.NoError(t, err)
	require.Empty(t, worker.Notes())
}
