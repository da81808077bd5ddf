package apigateway_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protojson"
)

// An empty field of a form is no filter.
func TestEmptyFilter_IsNone(t *testing.T) {
	t.Parallel()
	g := start(t)
	for _, c := range []struct{ method, with, without, get string }{
		{"TransactionService.List", `{"limit":5,"address":"","txid":[]}`, `{"limit":5}`, "limit=5&address="},
		{"RewardService.List", `{"limit":5,"coinbase":""}`, `{"limit":5}`, "limit=5&coinbase="},
		{"RewardService.List", `{"limit":5,"smesher":""}`, `{"limit":5}`, "limit=5&smesher="},
		{
			"ActivationService.List", `{"limit":5,"coinbase":"","id":[],"smesherId":[]}`,
			`{"limit":5}`, "limit=5&coinbase=",
		},
		{"AccountService.List", `{"limit":5,"addresses":[]}`, `{"limit":5}`, "limit=5"},
		{"MalfeasanceService.List", `{"limit":5,"smesherId":[]}`, `{"limit":5}`, "limit=5"},
		{"RewardStreamService.Stream", `{"coinbase":""}`, `{}`, ""},
		{"RewardStreamService.Stream", `{"smesher":""}`, `{}`, ""},
		{"ActivationStreamService.Stream", `{"coinbase":""}`, `{}`, ""},
	} {
		for _, release := range []string{"spacemesh.v2alpha1.", "spacemesh.v2beta1."} {
			t.Run(release+c.method+c.with, func(t *testing.T) {
				m := lookup(t, release+c.method)
				call := func(request string) (out []string) {
					all, err := collect(t.Context(), t, g, m, decode(t, json.RawMessage(request), m.request()), -1)
					require.NoError(t, err)
					for _, one := range all {
						out = append(out, protojson.Format(one))
					}
					return out
				}
				all := call(c.without)
				require.NotEmpty(t, all)
				require.NotEqual(t, "{}", all[0])
				require.Equal(t, all, call(c.with))
				if c.get == "" {
					return
				}
				verb, path, body := http.MethodPost, m.path, c.with
				if strings.Contains(release, "beta") {
					verb, path, body = http.MethodGet, m.path+"?"+c.get, ""
				}
				require.JSONEq(t, all[0], protojson.Format(decode(t, g.fetch(t, verb, path, body), m.response())))
			})
		}
	}
}

// fetch sends a request to the JSON gateway.
func (g *gateway) fetch(t *testing.T, verb, path, body string) json.RawMessage {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), verb, "http://"+g.service.Addr("json").String()+path,
		strings.NewReader(body))
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	raw, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, string(raw))
	return raw
}
