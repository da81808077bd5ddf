package node_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

// A restore recreates all tables. What a service has read from the old ones may no longer exist.
func TestServices_RestartWithAReplacedDatabase(t *testing.T) {
	t.Parallel()
	url, starts := storetest.URL(t, node.Schemas()...), make(chan struct{}, 9)
	n, err := node.Start(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, url), Network: network.Fastnet(), Seed: []byte("seed"),
		Targets: []string{contract.ActivationService}, Now: time.Now,
		Log: slog.New(slog.NewTextHandler(watchedLog{"activation ready", func() { starts <- struct{}{} }}, nil)),
	})
	require.NoError(t, err)
	defer n.Stop(context.WithoutCancel(t.Context()))
	<-starts
	_, err = storetest.Open(t, url, "").Exec(t.Context(), "CREATE TABLE public.schema_version ()")
	require.NoError(t, err)
	<-starts
	require.NoError(t, n.Err())
}
