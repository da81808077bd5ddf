package postcmd

import (
	"cmp"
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
	p := &proveFlags{postFlags: f}
	f.set.StringVar(&p.challenge, "challenge", "", "`challenge`, in hex or base64; empty is 32 zero bytes")
	f.set.UintVar(&p.nonces, "nonces", 0,
		"`number` of nonces per pass over the data, a multiple of 16; 0 is 288, or 16 for small data")
	p.cfg = postdata.ProveConfig{
		Nice: cpu.ProvingNice,
		SaveFailed: func(err error) {
			fmt.Fprintf(ui.Stderr, "progress will be lost if this is interrupted: %v\n",
				err)
		},
		Damaged: func(_ uint64, err error) { fmt.Fprintf(ui.Stderr, "%v; run post repair\n", err) },
	}
	f.set.IntVar(&p.cfg.Threads, "threads", hardware.DefaultThreads(), "`cores` to use")
	pinnedFlag(f.set, &p.cfg.Cores)
	f.command.MarkFlagsMutuallyExclusive("threads", "pinned-cores")
	f.set.StringVar(&p.mode, "randomx", "auto", "RandomX `mode`: light needs 256 MiB, fast 2080 MiB")
	f.set.StringVar(&p.k2pow, "k2pow", "",
		"`URL` of a proof-of-work server, such as smeshery run k2pow")
	f.jsonFlag() // the proof is always JSON
	return f.withParams(func(ctx context.Context, params post.Params) error { return p.run(ctx, ui, params) })
}

// proveFlags are the flags of post prove.
type proveFlags struct {
	*postFlags
	cfg                    postdata.ProveConfig
	challenge, mode, k2pow string
	nonces                 uint
}

// run prepares the proofs of work, proves the data, and prints the proof.
func (f *proveFlags) run(ctx context.Context, ui *terminal.UI, params post.Params) (err error) {
	var challenge wire.Hash32
	if f.challenge != "" {
		if challenge, err = parseID("challenge", f.challenge); err != nil {
			return err
		}
	}
	meta, err := postdata.LoadMetadata(postdata.At(*f.dir))
	if err != nil {
		return err
	}
	params.LabelsPerUnit = meta.LabelsPerUnit
	f.cfg.Params = params
	pow, err := openPow(ui, f.mode, f.k2pow, &f.cfg)
	if err != nil {
		return err
	}
	defer pow.Close()
	stopSignals := node.PauseBySignals(f.cfg.Scheduler, telemetry.NewLogger(ui.Stderr, telemetry.DefaultLogConfig()))
	defer stopSignals()
	if err := remotePow(ui, &f.cfg, f.k2pow, powserver.Parallelism, time.Second); err != nil {
		return err
	}
	labels, _ := post.NumLabels(meta.NumUnits, meta.LabelsPerUnit)
	proof, err := f.prove(ctx, ui, challenge, labels)
	if err != nil {
		return err
	}
	statement := post.Statement{
		NodeID: meta.NodeID, CommitmentATX: meta.CommitmentATX, Challenge: challenge, NumUnits: meta.NumUnits,
	}
	return json.NewEncoder(ui.Stdout).Encode(ProofFile{Proof: *proof, Metadata: statement})
}

// prove searches the proof while it shows a progress bar. labels is the size of the data.
func (f *proveFlags) prove(
	ctx context.Context, ui *terminal.UI, challenge wire.Hash32, labels uint64,
) (*post.Proof, error) {
	bar := progress.NewBar(ui)
	f.cfg.Nonces = uint32(cmp.Or(f.nonces, defaultNonces(labels)))
	f.cfg.Progress = func(pass postdata.Pass, _ uint64) { bar.ShowPass(pass, labels*post.LabelSize) }
	proof, _, err := postdata.Prove(ctx, postdata.At(*f.dir), challenge, f.cfg)
	bar.Close()
	switch {
	case errors.Is(err, postdata.ErrCanceled):
		return nil, fmt.Errorf("%w; run the same command again to resume", err)
	case errors.Is(err, postdata.ErrInvalidProof):
		fmt.Fprintf(ui.Stderr, "%s: %v\n", f.command.CommandPath(), err)
		return nil, command.ErrCheckFailed
	case err != nil:
		return nil, err
	}
	if !bar.Begun() {
		fmt.Fprintln(ui.Stderr, "this proof was saved by an earlier run; to read the data, use another --challenge")
	}
	return proof, nil
}

// defaultNonces is low for small data, because another pass over it is cheaper than more proofs of work.
func defaultNonces(labels uint64) uint {
	if labels < 1<<20 {
		return post.NoncesPerGroup
	}
	return 288
}
