package cli

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/textfile/textfiletest"
)

func TestWallet_HasTheVisiblePassword(t *testing.T) {
	const password = " blue kéttle 42 "
	smeshery := commandsOf(t)
	for encoding, raw := range textfiletest.Encodings(password + "\r\n") {
		file := filepath.Join(t.TempDir(), "wallet.json")
		smeshery(exitOK, "wallet", "create", "--file", file, "--password-file", textfiletest.Write(t, "password", raw))
		_, err := datadir.OpenWallet(file, password)
		require.NoError(t, err, encoding)
		other := textfiletest.Write(t, "password", []byte(password+" "))
		require.Contains(t, smeshery(exitError, "wallet", "address", "--file", file, "--password-file", other), "blank")
	}
	for raw, reason := range map[string]string{"k\xe9ttle": "save the file as UTF-8", "\nkettle": "line 1 is empty"} {
		file := filepath.Join(t.TempDir(), "wallet.json")
		path := textfiletest.Write(t, "password", []byte(raw))
		require.Contains(t, smeshery(exitError, "wallet", "create", "--file", file, "--password-file", path), reason)
		require.NoFileExists(t, file)
	}
}

func TestWallet_OpensWithTheUndecodedBytesOfAPasswordFile(t *testing.T) {
	secrets, err := datadir.NewWallet(1, time.Now(), rand.Reader)
	require.NoError(t, err)
	for _, line := range []string{"\ufeffkettle", "\xff\xfek\x00\r\x00", "k\xe9ttle"} {
		file := filepath.Join(t.TempDir(), "wallet.json")
		require.NoError(t, datadir.SaveWallet(file, &secrets, line, time.Now(), rand.Reader))
		path := textfiletest.Write(t, "password", []byte(line+"\n\x00"))
		commandsOf(t)(exitOK, "wallet", "address", "--file", file, "--password-file", path)
	}
}

func TestWallet_WordsAndFileInEveryEncoding(t *testing.T) {
	smeshery := commandsOf(t, "--password-file", os.DevNull)
	words := "Abandon " + strings.Repeat("abandon\r\n", 10) + "about \r\n"
	addresses := make(map[string]bool)
	for encoding, raw := range textfiletest.Encodings(words) {
		file := filepath.Join(t.TempDir(), "wallet.json")
		smeshery(exitOK, "wallet", "create", "--file", file, "--words-file", textfiletest.Write(t, "words", raw))
		saved := textfiletest.Write(t, "wallet.json", textfiletest.Encodings(logged(t, file))[encoding])
		addresses[smeshery(exitOK, "wallet", "address", "--file", saved, "--hrp", "sm")] = true
	}
	require.Len(t, addresses, 1)
}

func TestFlags_RefuseASecondFileAndOctalNumbers(t *testing.T) {
	emptyMachine(t)
	for line, reason := range map[string]string{
		"config check -c a.json --config b.json":         `--config is given twice, as "a.json" and as "b.json"`,
		"config check --network a.json --network=b.json": "--network is given twice",
		"post flags --network a.json --network b.json":   "--network is given twice",
		"--config a.json --config b.json":                "--config is given twice",
		"config check --smeshing-opts-numunits 010":      "write 10 for the decimal reading, or 8",
		"wallet address --account 010":                   "write 10 for the decimal reading, or 8",
	} {
		require.Contains(t, commandsOf(t)(exitError, strings.Fields(line)...), reason)
	}
}
