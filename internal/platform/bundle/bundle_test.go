package bundle

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

func TestRedact_KeepsOnlySchemesAndHosts(t *testing.T) {
	for text, expected := range map[string]string{
		`poet=http://poet:10010 round=3`:               `poet=http://poet:10010 round=3`,
		`"postgres://ada:hunter2@db:5432/node"`:        `"postgres://db:5432/REDACTED"`,
		`postgres://ada:hun/ter2@db`:                   `postgres://REDACTED`,
		`postgres://db?password=hun@ter2`:              `postgres://REDACTED`,
		`nats://hunter2@a,nats://hunter2@b`:            `nats://REDACTED`,
		`err="Post \"https://chat/hunter2\": EOF"`:     `err="Post \"https://chat/REDACTED\": EOF"`,
		`host=db password='hun \' ter2' dbname=one`:    `host=db password=REDACTED dbname=one`,
		`--token=hunter2 --token-file=/token`:          `--token=REDACTED --token-file=/token`,
		`{"token": "hunter2", "a": "Bearer hunter22"}`: `{"token": "REDACTED", "a": "Bearer REDACTED"}`,
	} {
		require.Equal(t, expected, string(Redact("log.txt", []byte(text))))
		require.Equal(t, expected, string(Redact("log.txt", []byte(expected))), "a second pass")
		require.Equal(t, text, string(Redact("heap.pprof", []byte(text))))
	}
}

func FuzzRedact_URLInJSON(f *testing.F) {
	f.Add("a/b@c", `&"' \`)
	f.Fuzz(func(t *testing.T, before, after string) {
		secret := before + "hunter2" + after
		address := url.URL{
			Scheme: "https", User: url.UserPassword(secret, secret), Host: "host", Path: "/" + secret,
			RawQuery: url.Values{"a": {secret}, "b": {secret}}.Encode(),
		}
		text, err := json.Marshal(address.String())
		require.NoError(t, err)
		redacted := Redact("settings.json", text)
		require.NotContains(t, string(redacted), "hunter2")
		require.True(t, json.Valid(redacted))
	})
}

func TestBundle_RefusesNamesOutsideItsDirectory(t *testing.T) {
	for _, name := range []string{"../a", "/a", `..\a`, "c:a"} {
		b := New()
		b.Add(name, nil)
		require.Len(t, b.Missing(), 1, name)

		var hostile bytes.Buffer
		archive := zip.NewWriter(&hostile)
		_, err := archive.Create(name)
		require.NoError(t, err)
		require.NoError(t, archive.Close())
		require.ErrorIs(t, b.Merge(hostile.Bytes()), ErrName)
	}
}
