package servercmd

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

// K2pow returns the command run k2pow.
func K2pow(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "k2pow [flags]", Short: "solve proofs of work for other machines",
		Long: "Solves the proofs of work that PoST proofs require, for post-services and post prove --k2pow.\n" +
			"The RandomX dataset stays in memory between jobs.",
	}
	address := c.Flags().StringP("bind-address", "b", "127.0.0.1:3000",
		"listen `address`, without authentication; use 0.0.0.0:3000 to serve other machines")
	cores := c.Flags().Uint8("cores", 0, "`number` of cores to use; 0 uses all")
	mode := c.Flags().String("randomx-mode", "fast", "RandomX `mode`: light needs 256 MiB, fast 2080 MiB")
	large := c.Flags().Bool("randomx-large-pages", false, "use large pages if available")
	return command.WithRun(c, func(ctx context.Context) error {
		modes := map[string]randomx.Mode{"fast": randomx.Fast, "light": randomx.Light}
		selected, ok := modes[*mode]
		if !ok {
			return command.Usagef("--randomx-mode: %q, expected light or fast", *mode)
		}
		threads := int(*cores)
		if threads == 0 {
			threads = runtime.GOMAXPROCS(0)
		}
		const neverFreeWhenIdle = 0
		solver, err := hardware.TestedPow(ui, randomx.Config{
			Key: []byte(post.PowKey), Mode: selected, VMs: threads, InitCores: threads,
			LargePages: *large, Log: telemetry.NewLogger(ui.Log(), telemetry.LogConfig{Level: slog.LevelWarn}),
		}, neverFreeWhenIdle)
		if err != nil {
			return err
		}
		defer solver.Close()
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", *address)
		if err != nil {
			return err
		}
		fmt.Fprintf(ui.Stdout, "proofs of work on http://%s\n", l.Addr())
		return powserver.Serve(ctx, l, solver)
	})
}
