package config

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestResolve_DownloadsOnce(t *testing.T) {
	file, _, err := resolve(t, `{"preset":"testnet"}`, "--genesis-extra-data=demo", "--min-peers=3").Public()
	require.NoError(t, err)
	for _, in := range []Input{
		{}, {Args: []string{"-d", t.TempDir()}}, {Environ: []string{"SMESHERY_MAIN_DATA_FOLDER=" + t.TempDir()}},
	} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Write(file)
		}))
		in.Path, in.transport, in.Place = server.URL, server.Client().Transport, &Place{Home: t.TempDir()}
		first, _, err := Resolve(in)
		server.Close()
		require.NoError(t, err)
		require.Equal(t, "demo", first.NetworkName())
		_, err = first.SaveDownload()
		require.NoError(t, err)
		again, _, err := Resolve(in)
		require.NoError(t, err)
		require.Equal(t, first.Settings, again.Settings)
		in.Path += "/other"
		_, _, err = Resolve(in)
		require.Error(t, err)
	}
}

func TestResolve_DistrustsServers(t *testing.T) {
	text := func(body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) }
	}
	for expected, handler := range map[string]http.Handler{
		"sets smeshing.smeshing-coinbase": text(`{"Smeshing":{"smeshing-coinbase":"thief"}}`),
		"sets main.data-folder":           text(`{"main.data-folder":"/etc"}`),
		"more than":                       text(strings.Repeat(" ", maxFile) + "{}"),
		"expected https":                  http.RedirectHandler("http://127.0.0.1:1", http.StatusFound),
		"too many redirects":              http.RedirectHandler("/", http.StatusFound),
		"status 404":                      http.NotFoundHandler(),
	} {
		server := httptest.NewTLSServer(handler)
		_, _, err := Resolve(Input{Path: server.URL, Place: recorded, transport: server.Client().Transport})
		server.Close()
		require.ErrorContains(t, err, expected)
	}
	_, _, err := Resolve(Input{Path: "http://127.0.0.1:1", Place: recorded})
	require.ErrorIs(t, err, errPlainHTTP)
}
