package backup

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/textfile/textfiletest"
)

func TestReadKeys_AsEditorsSaveThem(t *testing.T) {
	want, _ := newKey(t)
	key := fmt.Sprint(want[0])
	for _, line := range []string{key, " " + key + " \t", strings.ToLower(key), key + " # office"} {
		textfiletest.Each(t, "age.txt", "# created: today \n \n"+line+"\n", func(t *testing.T, path string) {
			keys, err := ReadKeys(path)
			require.NoError(t, err)
			require.Equal(t, want, keys)
		})
	}
}

func TestReadKeys_NamesTheLineButNotTheKey(t *testing.T) {
	keys, recipients := newKey(t)
	key := fmt.Sprint(keys[0])
	for line, want := range map[string]string{
		key[:len(key)-1]:                     "line 2: the key is mistyped",
		recipients[0]:                        "line 2: this is a public key",
		"AGE-PLUGIN-YUBIKEY-1" + key[16:]:    "line 2: hardware keys",
		"-----BEGIN AGE ENCRYPTED FILE-----": "line 2: the key file is encrypted",
		"":                                   "has no private key",
	} {
		_, err := ReadKeys(textfiletest.Write(t, "age.txt", []byte("# key\n"+line)))
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), key[16:30])
	}
}

func TestRecipients_TolerateBlanksAndExplainHardwareKeys(t *testing.T) {
	_, first := newKey(t)
	_, second := newKey(t)
	for _, list := range []Recipients{
		{first[0] + " ", "", " " + second[0]}, {first[0] + ", " + second[0]}, {first[0] + " # a\r\n" + second[0]},
	} {
		require.NoError(t, list.Check())
		require.Equal(t, Recipients{first[0], second[0]}, list.keys())
	}
	require.ErrorIs(t, Recipients{"age1yubikey1q" + first[0][4:]}.Check(), ErrPluginKey)
	require.ErrorIs(t, Recipients{first[0][:40]}.Check(), errDamagedKey)
}

func FuzzRecipients(f *testing.F) {
	f.Add("age1yubikey1qq, age1x # a\n")
	f.Fuzz(func(t *testing.T, text string) {
		keys := Recipients{text}.keys()
		require.Equal(t, keys, keys.keys())
		require.Equal(t, Recipients{text}.Check(), keys.Check())
	})
}

func TestKeys_MayBePostQuantum(t *testing.T) {
	key, err := age.GenerateHybridIdentity()
	require.NoError(t, err)
	encrypted, err := Recipients{key.Recipient().String()}.encrypt([]byte("secret"))
	require.NoError(t, err)

	keys, err := ReadKeys(textfiletest.Write(t, "age.txt", []byte(key.String()+"\n")))
	require.NoError(t, err)
	reader, err := age.Decrypt(bytes.NewReader(encrypted), keys...)
	require.NoError(t, err)
	plain, err := io.ReadAll(reader)
	require.NoError(t, err)
	require.Equal(t, "secret", string(plain))
}
