package runcmd

import (
	"context"
	"fmt"
	"log/slog"
	"net"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/post/workerport"
)

type gpuWorkerFlags struct {
	server    gpuworker.ServerConfig
	admin     string
	providers []uint
	threads   int
	minMemory string
	logs      telemetry.LogConfig
}

// GPUWorker returns the command run gpu-worker.
func GPUWorker(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "gpu-worker HOST:PORT [flags]", Short: "compute labels for disks on other machines",
		Long: "Computes labels on this machine's GPUs for one node's storage workers.\n" + joinText,
	}
	f := &gpuWorkerFlags{logs: telemetry.DefaultLogConfig()}
	set := c.Flags()
	join := newJoinFlags(set, contract.GPURole)
	set.StringVarP(&f.server.Certs, "data-dir", "d", config.DataDir("gpu-worker"),
		"`directory` for the worker's certificate")
	set.StringVar(&f.server.Address, "listen", ":"+gpuworker.Port, "listen `address` for clients")
	set.StringVar(&f.admin, "admin", "", "`address` that serves /metrics, /healthz and /readyz, without authentication")
	set.UintSliceVar(&f.providers, "provider", nil,
		"device `ids`, as listed by post providers; default is the discrete GPUs, or else all GPUs or devices")
	set.IntVar(&f.threads, "threads", hardware.DefaultThreads(), "`cores` to use if --provider selects the CPU")
	set.StringVar(&f.minMemory, "min-memory", "0", "`size`, such as 4GiB; exit if a device has less memory")
	set.BoolVar(&f.server.RequireAllDevices, "require-all-devices", false,
		"exit if a device fails its self-test, instead of using the others")
	set.TextVar(&f.logs.Level, "log-level", f.logs.Level, "log `level`: debug, info, warn or error")
	set.StringVar(&f.logs.Format, "log-format", f.logs.Format, "log `format`: text or json")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		if err := f.parse(); err != nil {
			return err
		}
		log := telemetry.NewLogger(ui.Log(), f.logs)
		member, err := join.logIn(ctx, args[0], f.server.Certs, log)
		if err != nil {
			return err
		}
		return f.serve(ctx, log, member.Member)
	})
}

func (f *gpuWorkerFlags) parse() error {
	if f.logs.Format != "text" && f.logs.Format != "json" {
		return command.Usagef("--log-format: %q, expected text or json", f.logs.Format)
	}
	minMemory, err := humanize.ParseBytes(f.minMemory)
	if err != nil {
		return command.Usagef("--min-memory: %q, expected a size such as 4GiB", f.minMemory)
	}
	ids, err := hardware.ProviderIDs(f.providers)
	if err != nil {
		return err
	}
	if f.server.Devices, err = provider.Devices(ids, f.threads); err != nil {
		return err
	}
	for _, d := range f.server.Devices {
		if d.Memory < minMemory {
			return fmt.Errorf("device %d, %s, has %s of memory, expected at least %s",
				d.ID, d.Name, humanize.IBytes(d.Memory), humanize.IBytes(minMemory))
		}
	}
	return nil
}

// serve serves until ctx ends and the ranges in progress are sent.
func (f *gpuWorkerFlags) serve(ctx context.Context, log *slog.Logger, member *workerport.Member) error {
	registry := telemetry.NewProcessRegistry(version.Get().Version, version.Get().Commit)
	registry.MustRegister(mtls.Metrics(), telemetry.DroppedLines())
	f.server.Log = log
	f.server.Registry = registry
	listen := new(net.ListenConfig).Listen
	var probes net.Listener
	if f.admin != "" {
		var err error
		if probes, err = listen(ctx, "tcp", f.admin); err != nil {
			return fmt.Errorf("--admin: %w", err)
		}
		defer probes.Close()
	}
	server, err := gpuworker.Listen(ctx, f.server)
	if err != nil {
		return err
	}
	group, background, ctx := actor.NewBackground(ctx)
	defer group.Stop()
	group.Spawn(func() { member.Run(background, log) })
	if probes != nil {
		checks := map[string]func() error{"gpu-worker": server.Ready, "node": member.Ready}
		admin := telemetry.Admin{Metrics: registry, Ready: checks, Log: log}
		supervisor := actor.Supervisor{Log: log}
		group.Spawn(func() { supervisor.SuperviseListener(background, "admin server", probes, listen, admin.Serve) })
		log.Info("admin port opened", "address", probes.Addr().String())
	}
	for _, d := range f.server.Devices {
		log.Info("device selected", "device", d.ID, "name", d.Name)
	}
	log.Info("gpu-worker listening", "address", server.Addr().String())
	return server.Run(ctx)
}
