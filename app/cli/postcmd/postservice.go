package postcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/post-worker/postservice"
)

// ServiceName is the command of run that a link of this name to the program runs.
const ServiceName = "post-service"

// serviceFlags are the flags of spec 02 §14.1.
type serviceFlags struct {
	cfg                                postservice.Config
	reconnect, backoff, parallelism    uint32
	watch                              int
	operator, difficulty, mode, remote string
}

// Service returns the command run post-service.
func Service(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use:   ServiceName + " --dir DIR --address URL [flags]",
		Short: "prove PoST data for a node on another machine",
		Long: "Proves PoST data for a Smeshery or go-spacemesh node, and accepts the same flags as the original " +
			"post-service. Repeat --dir for more identities. The defaults are for mainnet; " +
			"post flags prints the flags for other networks." + pauseText,
		Version: version.Get().Version,
	}
	f := new(serviceFlags)
	f.connectionFlags(c.Flags())
	f.networkFlags(c.Flags())
	f.provingFlags(c.Flags())
	c.MarkFlagsMutuallyExclusive("threads", "pinned-cores")
	return command.WithRun(c, func(ctx context.Context) error {
		if len(f.cfg.Dirs) == 0 || f.cfg.Address == "" {
			return command.Usagef("--dir and --address are required")
		}
		return f.run(ctx, ui)
	})
}

func (f *serviceFlags) connectionFlags(set *pflag.FlagSet) {
	set.StringArrayVarP(&f.cfg.Dirs, "dir", "d", nil, "an identity's PoST data `directory`")
	set.StringVarP(&f.cfg.Address, "address", "a", "", "http or https `URL` of the node's post-service endpoint")
	set.Uint32Var(&f.reconnect, "reconnect-interval-s", 5, "`seconds` to wait before reconnecting")
	set.IntVar(&f.cfg.MaxRetries, "max-retries", -1, "`number` of connection retries; -1 is unlimited")
	set.IntVar(&f.watch, "watch-pid", 0, "exit when the process with this `id` exits")
	set.StringVar(&f.operator, "operator-address", "", "`address` that serves /status, without authentication")
	set.StringVar(&f.cfg.TLS.CA, "ca-cert", "", "CA certificate `file` for verifying the node")
	set.StringVar(&f.cfg.TLS.Cert, "cert", "", "client certificate `file`")
	set.StringVar(&f.cfg.TLS.Key, "key", "", "client private key `file`")
	set.StringVar(&f.cfg.Domain, "domain", "",
		"server `name` in the node's certificate; default is the host in --address")
}

func (f *serviceFlags) networkFlags(set *pflag.FlagSet) {
	p := &f.cfg.Prove.Params
	mainnet := network.Mainnet().Post
	set.Uint32Var(&p.MinNumUnits, "min-num-units", mainnet.MinNumUnits, "minimum `number` of units")
	set.Uint32Var(&p.MaxNumUnits, "max-num-units", math.MaxUint32, "maximum `number` of units")
	set.Uint32Var(&p.K1, "k1", mainnet.K1, "expected `number` of good labels per nonce")
	set.Uint32Var(&p.K2, "k2", mainnet.K2, "`number` of labels in a proof")
	set.StringVar(&f.difficulty, "pow-difficulty", fmt.Sprintf("%x", mainnet.PowDifficulty),
		"proof-of-work `difficulty`")
	set.Uint64VarP(&p.Scrypt.N, "scrypt-n", "n", uint64(mainnet.ScryptN), "scrypt `N` parameter for labels")
	set.Uint64VarP(&p.Scrypt.R, "scrypt-r", "r", 1, "scrypt `r`")
	set.Uint64VarP(&p.Scrypt.P, "scrypt-p", "p", 1, "scrypt `p`")
}

func (f *serviceFlags) provingFlags(set *pflag.FlagSet) {
	set.IntVar(&f.cfg.Prove.Threads, "threads", 1, "total `cores` for all proofs; 0 uses all")
	pinnedFlag(set, &f.cfg.Prove.Cores)
	set.Uint32Var(&f.cfg.Prove.Nonces, "nonces", 128, "`number` of nonces per pass over the data, a multiple of 16")
	set.StringVar(&f.mode,
		"randomx-mode", "fast", "RandomX `mode`: light needs 256 MiB, fast 2080 MiB more; auto chooses by difficulty")
	set.StringVar(&f.remote,
		"remote-k2pow", "", "`URL` of a proof-of-work server, such as smeshery run k2pow")
	set.Uint32Var(&f.parallelism, "remote-k2pow-parallelism", powserver.Parallelism,
		"`number` of concurrent jobs on that server")
	set.Uint32Var(&f.backoff, "remote-k2pow-backoff", 5, "`seconds` between polls for a job's result")
}

func (f *serviceFlags) run(ctx context.Context, ui *terminal.UI) (err error) {
	p := &f.cfg.Prove
	if p.Params.PowDifficulty, err = parseID("pow-difficulty", f.difficulty); err != nil {
		return err
	}
	pow, err := openPow(ui, f.mode, f.remote, p)
	if err != nil {
		return err
	}
	defer pow.Close()
	if err := remotePow(ui, p, f.remote, int(f.parallelism), time.Duration(f.backoff)*time.Second); err != nil {
		return err
	}
	f.cfg.Reconnect = max(time.Duration(f.reconnect)*time.Second, time.Second/10)
	logs := telemetry.DefaultLogConfig()
	_ = logs.Level.UnmarshalText([]byte(os.Getenv("RUST_LOG"))) // filters other than a level leave the default
	return f.serve(ctx, telemetry.NewLogger(ui.Log(), logs))
}

// serve runs the post-service until ctx ends, or until the process of --watch-pid has exited.
func (f *serviceFlags) serve(ctx context.Context, log *slog.Logger) error {
	service, err := postservice.New(f.cfg, log)
	if err != nil {
		return err
	}
	defer node.PauseBySignals(f.cfg.Prove.Scheduler, log)()
	background, ctx := actor.NewGroup(ctx)
	defer background.Stop()
	if f.operator != "" {
		listen := new(net.ListenConfig).Listen
		l, err := listen(ctx, "tcp", f.operator)
		if err != nil {
			return fmt.Errorf("--operator-address: %w", err)
		}
		serve := func(ctx context.Context, l net.Listener) error {
			server := &http.Server{
				Handler: service.Operator(), ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second,
			}
			return actor.ServeHTTP(ctx, server, l, 0)
		}
		background.Spawn(func() { actor.Supervisor{Log: log}.SuperviseListener(ctx, "operator API", l, listen, serve) })
		log.Info("operator API opened", "address", l.Addr().String())
	}
	serving, stop := context.WithCancel(ctx)
	defer stop()
	if f.watch > 0 {
		background.Spawn(func() {
			awaitExit(ctx, f.watch)
			stop()
		})
	}
	return service.Run(serving)
}

// awaitExit returns when a process is gone or a zombie, or ctx ends.
func awaitExit(ctx context.Context, pid int) {
	for !errors.Is(hostos.Kill(pid, 0), syscall.ESRCH) {
		if process, err := procfs.NewProc(pid); err == nil {
			if stat, err := process.Stat(); err == nil && stat.State == "Z" {
				return
			}
		}
		if actor.Sleep(ctx, time.Second) != nil {
			return
		}
	}
}
