package apigateway_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The JSON listener replies to any malformed request with a JSON error that has a code
// and a text, and never with an internal error.
func TestJSON_Malformed(t *testing.T) {
	t.Parallel()
	g := start(t)
	base := "http://" + g.service.Addr("json").String()
	send := func(method, path, body string) (int, map[string]any) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, base+path, strings.NewReader(body))
		require.NoError(t, err)
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		defer func() { _ = response.Body.Close() }()
		raw, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		var reply map[string]any
		require.NoError(t, json.Unmarshal(raw, &reply), "%s", raw)
		return response.StatusCode, reply
	}
	const layers = "/spacemesh.v2alpha1.LayerService/List"
	for _, body := range []string{
		"", "{", "\x00", "null,", "[]", `"text"`, "\xff\xfe",
		strings.Repeat("[", 1<<16), strings.Repeat(`{"startLayer":`, 1<<12),
		`{"startLayer":"x"}`, `{"startLayer":-1}`, `{"startLayer":4294967296}`,
		`{"startLayer":1e400}`, `{"limit":"ten"}`,
		`{"limit":18446744073709551616}`,
		`{"startLayer":5,"endLayer":4,"limit":101}`, strings.Repeat(" ", 12<<20) + "x",
	} {
		code, reply := send(http.MethodPost, layers, body)
		require.Equal(t, http.StatusBadRequest, code, "%.60q: %v", body, reply)
		require.EqualValues(t, 3, reply["code"], "%.60q: %v", body, reply)
		require.NotEmpty(t, reply["message"])
	}
	for _, c := range []struct {
		method, path string
		code         int
	}{
		{http.MethodGet, "/", http.StatusNotFound},
		{http.MethodPost, "/spacemesh.v2alpha1.LayerService/Nothing", http.StatusNotFound},
		{http.MethodPost, "/" + strings.Repeat("a", 8000), http.StatusNotFound},
		{http.MethodDelete, layers, http.StatusNotImplemented},
	} {
		code, reply := send(c.method, c.path, "{}")
		require.Equal(t, c.code, code, "%.60s: %v", c.path, reply)
	}
	code, _ := send(http.MethodPost, layers, `{"limit":1}`)
	require.Equal(t, http.StatusOK, code)
}
