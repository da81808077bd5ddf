package testnet

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAttach_OnlyObserves(t *testing.T) {
	p, err := loadPlan(t, t.TempDir(), Options{})
	require.NoError(t, err)
	file := p.PublicFile()
	_, err = Attach(t.TempDir(), file, []string{"127.0.0.1:1"})
	require.ErrorContains(t, err, "NAME=HOST:PORT")
	n, err := Attach(t.TempDir(), file, []string{"a=127.0.0.1:1", "b=127.0.0.1:2"})
	require.NoError(t, err)
	require.Len(t, n.members(), 2)
	require.Equal(t, &p.params, n.params())

	reply := httptest.NewRecorder()
	n.handler(t.Context(), nil).ServeHTTP(reply, httptest.NewRequest(http.MethodPost, "/kill?node=a", http.NoBody))
	require.Contains(t, reply.Body.String(), "only observed")
}
