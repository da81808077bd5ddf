package postcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ProofFile is the JSON that prove prints and verify reads, as certifiers do.
type ProofFile struct {
	Proof    post.Proof     `json:"proof"`
	Metadata post.Statement `json:"metadata"`
}

func postProve(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("prove --dir DIR [flags]", "prove PoST data for a challenge",
		"Proves PoST data for a challenge, verifies the proof, and prints it as JSON."+pauseText)
	text := f.set.String("challenge", "", "`challenge`, in hex or base64; empty is 32 zero bytes")
	nonces := f.set.Uint("nonces", 0,
		"`number` of nonces per pass over the data, a multiple of 16; 0 is 288, or 16 for small data")
	cfg := postdata.ProveConfig{
		Nice:       cpu.ProvingNice,
		SaveFailed: func(err error) { fmt.Fprintf(ui.Stderr, "work is lost if this is interrupted: %v\n", err) },
		Damaged:    func(_ uint64, err error) { fmt.Fprintf(ui.Stderr, "%v; run post repair\n", err) },
	}
	f.set.IntVar(&cfg.Threads, "threads", hardware.DefaultThreads(), "`cores` to use")
	pinnedFlag(f.set, &cfg.Cores)
	f.command.MarkFlagsMutuallyExclusive("threads", "pinned-cores")
	mode := f.set.String("randomx", "auto", "`mode`: light needs 256 MiB, fast 2080 MiB")
	remote := f.set.String("k2pow", "", "`URL` of a server that solves the proofs of work, such as smeshery k2pow")
	return f.withParams(func(ctx context.Context, params post.Params) (err error) {
		var challenge wire.Hash32
		if *text != "" {
			if challenge, err = id32("challenge", *text); err != nil {
				return err
			}
		}
		meta, err := postdata.LoadMetadata(postdata.At(*f.dir))
		if err != nil {
			return err
		}
		params.LabelsPerUnit = meta.LabelsPerUnit
		cfg.Params = params
		pow, err := openPow(ui, *mode, *remote, &cfg)
		if err != nil {
			return err
		}
		defer pow.Close()
		defer node.PauseBySignals(cfg.Scheduler, telemetry.NewLogger(ui.Stderr, telemetry.DefaultLogConfig()))()
		labels, _ := post.NumLabels(meta.NumUnits, meta.LabelsPerUnit)
		if *nonces == 0 {
			*nonces = 288
			if labels < 1<<20 {
				*nonces = post.NoncesPerGroup
			}
		}
		if err := remotePow(ui, &cfg, *remote, powserver.Parallelism, time.Second); err != nil {
			return err
		}
		bar := progress.NewBar(ui)
		cfg.Nonces = uint32(*nonces)
		cfg.Progress = func(p postdata.Pass, _ uint64) { bar.ShowPass(p, labels*post.LabelSize) }
		proof, _, err := postdata.Prove(ctx, postdata.At(*f.dir), challenge, cfg)
		bar.Close()
		switch {
		case errors.Is(err, postdata.ErrCanceled):
			return fmt.Errorf("%w; the same command resumes the work", err)
		case errors.Is(err, postdata.ErrInvalidProof):
			fmt.Fprintf(ui.Stderr, "%s: %v\n", f.command.CommandPath(), err)
			return command.ErrCheckFailed
		case err != nil:
			return err
		case !bar.Begun():
			fmt.Fprintln(ui.Stderr, "this proof was saved by an earlier run; to read the data, use another --challenge")
		}
		out := ProofFile{*proof, post.Statement{
			NodeID: meta.NodeID, CommitmentATX: meta.CommitmentATX, Challenge: challenge, NumUnits: meta.NumUnits,
		}}
		return json.NewEncoder(ui.Stdout).Encode(out)
	})
}
