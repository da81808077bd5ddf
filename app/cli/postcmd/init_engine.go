package postcmd

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// openEngine sets the engine and the batch size, and returns where the labels are computed.
func (f *initFlags) openEngine(
	ctx context.Context, ui *terminal.UI, opts *postdata.Options,
) (where string, release func(), err error) {
	switch remote := len(*f.remote) > 0; {
	case remote && f.isSet("provider"):
		return "", nil, command.Usagef("--remote and --provider are mutually exclusive; " +
			"run a gpu-worker on this machine too")
	case remote && *f.certs == "":
		return "", nil, command.Usagef("--certs is missing: specify the data directory of a running storage worker")
	case remote:
		stream, err := f.openRemote(ctx, ui, *opts)
		if err != nil {
			return "", nil, err
		}
		opts.Engine = stream
		opts.BatchSize = stream.BatchSize()
		return strings.Join(*f.remote, " and "), stream.Close, nil
	case f.isSet("certs") || f.isSet("remote"):
		return "", nil, command.Usagef("--remote requires GPU worker hosts")
	}
	pool, err := openProviders(ui, *f.providers, *f.threads, cpu.InitializingNice)
	if err != nil {
		return "", nil, err
	}
	opts.Engine = pool.Until(ctx.Done())
	opts.BatchSize = pool.BatchSize(opts.Params.Scrypt.N)
	return providerNames(*f.providers), pool.Close, nil
}

// openRemote fails if no worker can be reached, which is most likely a mistake in the flags. Later the stream waits.
func (f *initFlags) openRemote(ctx context.Context, ui *terminal.UI, opts postdata.Options) (*gpuworker.Stream, error) {
	// Unusual units are confirmed later, and the batch size depends on the result.
	opts.Params.MinNumUnits = opts.NumUnits
	opts.Params.MaxNumUnits = opts.NumUnits
	opts.BatchSize = 1
	end, err := opts.End()
	if err != nil {
		return nil, err
	}
	client, err := gpuworker.NewClient(gpuworker.ClientConfig{
		Names: *f.remote, Certs: *f.certs, Log: ui.Logger(slog.LevelWarn),
	})
	if err == nil {
		err = client.Probe(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("--remote: %w", err)
	}
	return client.Open(ctx, gpuworker.Data{N: opts.Params.Scrypt.N, End: end})
}
