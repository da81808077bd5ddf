package servercmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/certifier"
)

// Certifier returns the command run certifier.
func Certifier(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "certifier [--config FILE]", Short: "sign certificates for identities with valid proofs",
		Long: "Serves POST /certify, which verifies a PoST proof and signs a certificate. " +
			"The certificate lets the identity register with PoETs that trust this certifier. " +
			"Settings come from the config file and from environment variables such as CERTIFIER_LISTEN. " +
			"The address in the metrics setting serves /metrics (including the certifier's problems), " +
			"/healthz and /readyz.",
	}
	path := c.Flags().StringP("config", "c", "config.yml", "config `file`; also CERTIFIER_CONFIG_PATH")
	return command.WithRun(c, func(ctx context.Context) error {
		if at := os.Getenv("CERTIFIER_CONFIG_PATH"); at != "" && !c.Flags().Changed("config") {
			*path = at
		}
		raw, err := textfile.Read(*path, configfile.MaxSize)
		if err != nil {
			return err
		}
		s, err := certifier.Parse(*path, raw)
		if err != nil {
			return err
		}
		return serveCertifier(ctx, ui, s)
	})
}

// serveCertifier serves until ctx ends.
func serveCertifier(ctx context.Context, ui *terminal.UI, settings *certifier.Settings) error {
	cfg, err := settings.Config()
	if err != nil {
		return err
	}
	params, err := settings.Params()
	if err != nil {
		return err
	}
	pow, err := openCertifierPow(ui, settings.RandomX, cfg.Limits.Concurrent)
	if err != nil {
		return err
	}
	defer pow.Close()
	verifier, err := post.NewVerifier(params, pow, cfg.Limits.Concurrent)
	if err != nil {
		return err
	}
	registry := telemetry.NewRegistry()
	limits := config.Defaults().Smeshery.Limits
	limits.TrustedProxies = settings.TrustedProxies
	listener, err := connlimit.Listen(ctx, settings.Listen, "http", limits, connlimit.NewMetrics("certifier", registry))
	if err != nil {
		return err
	}
	check := problems.NewSelfCheck()
	log := health.Attach(telemetry.NewLogger(ui.Log(), telemetry.DefaultLogConfig()), check.Reporter(ctx, ""))
	server := listener.HTTP(&http.Server{
		ReadTimeout: 10 * time.Second, MaxHeaderBytes: 16 << 10,
		Handler: certifier.New(cfg, certifier.Deps{
			Verify: verifier.Verify, Params: params, Log: log, Registry: registry, Now: time.Now,
		}).Handler(),
	})
	group, ctx := actor.NewGroup(ctx)
	if settings.Metrics != "" {
		metrics, err := new(net.ListenConfig).Listen(ctx, "tcp", settings.Metrics)
		if err != nil {
			return errors.Join(err, listener.Close())
		}
		group.Go(func() error { return serveCertifierAdmin(ctx, metrics, registry, check) })
	}
	fmt.Fprintf(ui.Stdout, "certifier on http://%s\n", listener.Addr())
	group.Go(func() error { return actor.ServeHTTP(ctx, server, listener, 10*time.Second) })
	return group.Wait()
}

// openCertifierPow returns the RandomX that verifies proofs, which the caller must close.
func openCertifierPow(ui *terminal.UI, mode string, concurrent int) (*randomx.Hasher, error) {
	cfg := randomx.Config{Key: []byte(post.PowKey), VMs: concurrent, InitCores: hardware.DefaultThreads()}
	if mode == "Fast" {
		cfg.Mode = randomx.Fast
	}
	if err := hardware.InspectPow(ui, cfg); err != nil {
		return nil, err
	}
	if err := randomx.Check(); err != nil {
		return nil, err
	}
	if !cfg.DatasetFits() {
		cfg.Mode = randomx.Light
	}
	return randomx.New(cfg)
}

// serveCertifierAdmin serves the probes and the metrics, with the problems, until ctx ends.
func serveCertifierAdmin(
	ctx context.Context, l net.Listener, registry *prometheus.Registry, check *problems.SelfCheck,
) error {
	build := version.Get()
	process := telemetry.NewProcessRegistry(build.Version, build.Commit)
	process.MustRegister(check)
	group, ctx := actor.NewGroup(ctx)
	group.Spawn(func() {
		for actor.Sleep(ctx, contract.ProblemsInterval) == nil {
			check.Update(time.Now())
		}
	})
	group.Go(func() error { return telemetry.Admin{Metrics: prometheus.Gatherers{process, registry}}.Serve(ctx, l) })
	return group.Wait()
}
