package bootstrap

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func encode(u *Update) []byte { return write(&Writer{Epoch: u.Epoch, Beacon: u.Beacon}, u.ActiveSet) }

func write(d *Writer, set []wire.ATXID) []byte {
	var b bytes.Buffer
	_ = d.Write(&b, func(yield func(wire.ATXID, error) bool) {
		for _, id := range set {
			yield(id, nil)
		}
	})
	return b.Bytes()
}

var serverKey = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

func TestLength_IsThatOfWrite(t *testing.T) {
	for _, d := range []*Writer{{Epoch: 1234}, {Epoch: 1, Key: serverKey}} {
		for n := range 3 {
			require.Len(t, write(d, make([]wire.ATXID, n)), d.Length(n))
		}
	}
}

func TestVerify_CoversTheNameAndAllContent(t *testing.T) {
	d := &Writer{Epoch: 7, Kind: BeaconAndActiveSet, Beacon: wire.Beacon{1, 2, 3, 4}, Key: serverKey}
	text, name := string(write(d, []wire.ATXID{{0xaa}, {0xbb}})), Name(d.Epoch, d.Kind)
	verify := func(text, name string) error {
		read, err := Read(strings.NewReader(text), Version, func(*Document) {})
		require.NoError(t, err)
		return read.Verify(serverKey.Public().(ed25519.PublicKey), name)
	}
	require.NoError(t, verify(text, name))
	require.ErrorIs(t, verify(text, Name(8, d.Kind)), ErrSignature)
	require.ErrorIs(t, verify(text, Name(7, BeaconOnly)), ErrSignature)
	for old, forged := range map[string]string{
		":7,": ":8,", "01020304": "01020305", `"aa`: `"ab`, `["`: `["01","`,
		"signature": "other", `"signature":`: `"signature":1,"other":`,
	} {
		require.ErrorIs(t, verify(strings.Replace(text, old, forged, 1), name), ErrSignature, old)
	}
}

func TestKeyOf_NeverIgnoresADamagedKey(t *testing.T) {
	public := serverKey.Public().(ed25519.PublicKey)
	pinned := WithKey("http://a.example/b", public)
	for url, expected := range map[string]ed25519.PublicKey{
		pinned: public, pinned + "/": public, "": nil, "http://ed25519-a.example": nil,
	} {
		key, err := KeyOf(url)
		require.NoError(t, err)
		require.Equal(t, expected, key)
	}
	for _, url := range []string{pinned[:len(pinned)-2], pinned + "/more"} {
		_, err := KeyOf(url)
		require.Error(t, err)
	}
}
