package testnet

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAttach_OnlyObserves(t *testing.T) {
	p, err := loadPlan(t, t.TempDir(), Options{})
	require.NoError(t, err)
	file := p.PublicFile()
	_, err = Attach(t.TempDir(), file, "", []string{"127.0.0.1:1"})
	require.ErrorContains(t, err, "NAME=HOST:PORT")
	n, err := Attach(t.TempDir(), file, "", []string{"a=127.0.0.1:1", "b=127.0.0.1:2"})
	require.NoError(t, err)
	require.Len(t, n.Members(), 2)
	require.Equal(t, &p.params, n.Params())

	reply := httptest.NewRecorder()
	n.handler(t.Context(), nil).ServeHTTP(reply, httptest.NewRequest(http.MethodPost, "/kill?node=a", http.NoBody))
	require.Contains(t, reply.Body.String(), "only be observed")
}

func TestAttach_ShowsTheUsageThatPrometheusHas(t *testing.T) {
	prometheus := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"status":"success","data":{"resultType":"vector","result":[
			{"metric":{"__name__":"process_cpu_seconds_total","network":"a"},"value":[1798321868.5,"41.7"]},
			{"metric":{"__name__":"process_resident_memory_bytes","network":"a"},"value":[1798321868.5,"314572800"]},
			{"metric":{"__name__":"process_resident_memory_bytes","network":"c"},"value":[1798321868.5,"1"]}]}}`)
	}))
	defer prometheus.Close()
	p, err := loadPlan(t, t.TempDir(), Options{})
	require.NoError(t, err)
	n, err := Attach(t.TempDir(), p.PublicFile(), prometheus.URL, []string{"a=127.0.0.1:1", "b=127.0.0.1:2"})
	require.NoError(t, err)
	all := n.Status(t.Context())
	require.EqualValues(t, 300<<20, all[0].Memory)
	require.InDelta(t, 41.7, all[0].CPU, 0.001)
	require.Zero(t, all[1].Memory)

	prometheus.Close()
	require.Zero(t, n.Status(t.Context())[0].Memory)
}
