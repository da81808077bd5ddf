package bootstrap_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	trustedKey    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	trustedPublic = trustedKey.Public().(ed25519.PublicKey)
	trustedLayer  = bootstrap.TrustedLayer{Layer: 4711, Hash: wire.Hash32{1}}
)

func TestReadTrustedLayer_RefusesChangedAndOldDocuments(t *testing.T) {
	const signed = 20
	raw := bootstrap.SignTrustedLayer(trustedKey, trustedLayer, signed)
	read, err := bootstrap.ReadTrustedLayer(raw, trustedPublic, signed+1)
	require.NoError(t, err)
	require.Equal(t, trustedLayer, read)

	_, err = bootstrap.ReadTrustedLayer(raw, trustedPublic, signed+2)
	require.ErrorIs(t, err, bootstrap.ErrOutdated)
	for before, after := range map[string]string{"4711:": "4712:", `"epoch":20`: `"epoch":21`} {
		changed := bytes.Replace(raw, []byte(before), []byte(after), 1)
		_, err = bootstrap.ReadTrustedLayer(changed, trustedPublic, signed)
		require.ErrorIs(t, err, bootstrap.ErrSignature, after)
	}
}

func FuzzReadTrustedLayer(f *testing.F) {
	f.Add(bootstrap.SignTrustedLayer(trustedKey, trustedLayer, 1))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if read, err := bootstrap.ReadTrustedLayer(raw, trustedPublic, 1); err == nil {
			require.Equal(t, trustedLayer, read)
		}
	})
}

func FuzzParseTrustedLayer(f *testing.F) {
	f.Add(trustedLayer.String())
	f.Fuzz(func(t *testing.T, text string) {
		parsed, err := bootstrap.ParseTrustedLayer(text)
		if err != nil {
			return
		}
		again, err := bootstrap.ParseTrustedLayer(parsed.String())
		require.NoError(t, err)
		require.Equal(t, parsed, again)
	})
}
