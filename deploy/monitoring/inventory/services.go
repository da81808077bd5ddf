package inventory

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/services/certifier"
)

const anyPort = "127.0.0.1:0"

// startNode starts every service with all of its optional parts, before the genesis and without peers.
func startNode(ctx context.Context, url, dir string, all *collectors) (*node.Node, error) {
	url, err := store.WithoutUser(url)
	if err != nil {
		return nil, err
	}
	args := []string{
		"--preset=fastnet", "--data-dir=" + dir, "--database=" + url, "--metrics-listener=",
		"--genesis-time=" + time.Now().Add(time.Hour).Format(time.RFC3339), "--disable-natport",
	}
	listeners := []string{"grpc-public", "grpc-private", "grpc-json", "grpc-post", "console", "poet", "bootstrap"}
	for _, name := range listeners {
		args = append(args, "--"+name+"-listener="+anyPort)
	}
	settings, _, err := config.Resolve(config.Input{Optional: true, Args: args})
	if err != nil {
		return nil, err
	}
	settings.P2P.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	cfg, err := node.Configure(settings, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	cfg.Observe = all.observe
	return node.Start(ctx, cfg)
}

// registerOthers adds the metrics of a process, and of the programs that are no services of a node.
func registerOthers(ctx context.Context, dir string, r prometheus.Registerer) (*gpuworker.Server, error) {
	unable := telemetry.NewUnable()
	unable.WithLabelValues(contract.ActivationService, "disk")
	r.MustRegister(telemetry.NewProcessRegistry("version", "commit"), unable, mtls.Metrics(),
		telemetry.DroppedLines(), store.NewLoginRefused(),
		telemetry.NewDisks(map[string]string{"data": dir}), problems.NewSelfCheck())
	certifier.New(certifier.Config{}, certifier.Deps{Registry: r})
	_, e1 := enrollment.Open(dir, make([]byte, ed25519.SeedSize), time.Now) // it stores a certificate
	cpu, e2 := provider.Devices([]uint32{provider.CPU}, 1)
	if err := errors.Join(e1, e2); err != nil {
		return nil, err
	}
	return gpuworker.Listen(ctx, gpuworker.ServerConfig{
		Address: anyPort, Certs: dir, Devices: cpu, Log: slog.New(slog.DiscardHandler), Registry: r,
	})
}
