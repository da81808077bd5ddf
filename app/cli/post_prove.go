package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// proofFile is the JSON that prove prints and verify reads, as certifiers do.
type proofFile struct {
	Proof    post.Proof     `json:"proof"`
	Metadata post.Statement `json:"metadata"`
}

func postProve(e *env) *cobra.Command {
	f := newPostFlags("prove --dir DIR [flags]", "prove PoST data for a challenge",
		"Proves PoST data for a challenge, verifies the proof, and prints it as JSON."+pauseText)
	text := f.set.String("challenge", "", "`challenge`, in hex or base64; empty is 32 zero bytes")
	nonces := f.set.Uint("nonces", 0,
		"`number` of nonces per pass over the data, a multiple of 16; 0 is 288, or 16 for small data")
	cfg := postdata.ProveConfig{
		Nice:       cpu.ProvingNice,
		SaveFailed: func(err error) { fmt.Fprintf(e.stderr, "work is lost if this is interrupted: %v\n", err) },
		Damaged:    func(_ uint64, err error) { fmt.Fprintf(e.stderr, "%v; run post repair\n", err) },
	}
	f.set.IntVar(&cfg.Threads, "threads", postThreads(), "`cores` to use")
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
		pow, err := openPow(e, *mode, *remote, &cfg)
		if err != nil {
			return err
		}
		defer pow.Close()
		defer node.PauseBySignals(cfg.Scheduler, telemetry.NewLogger(e.stderr, telemetry.DefaultLogConfig()))()
		labels, _ := post.NumLabels(meta.NumUnits, meta.LabelsPerUnit)
		if *nonces == 0 {
			*nonces = 288
			if labels < 1<<20 {
				*nonces = post.NoncesPerGroup
			}
		}
		if err := e.remotePow(&cfg, *remote, powserver.Parallelism, time.Second); err != nil {
			return err
		}
		bar := newBar(e)
		cfg.Nonces = uint32(*nonces)
		cfg.Progress = func(p postdata.Pass, _ uint64) { bar.showPass(p, labels*post.LabelSize) }
		proof, _, err := postdata.Prove(ctx, postdata.At(*f.dir), challenge, cfg)
		bar.close()
		switch {
		case errors.Is(err, postdata.ErrCanceled):
			return fmt.Errorf("%w; the same command resumes the work", err)
		case errors.Is(err, postdata.ErrInvalidProof):
			fmt.Fprintf(e.stderr, "%s: %v\n", f.command.CommandPath(), err)
			return exitCode(exitDifferent)
		case err != nil:
			return err
		case bar.step == "":
			fmt.Fprintln(e.stderr, "this proof was saved by an earlier run; to read the data, use another --challenge")
		}
		out := proofFile{*proof, post.Statement{
			NodeID: meta.NodeID, CommitmentATX: meta.CommitmentATX, Challenge: challenge, NumUnits: meta.NumUnits,
		}}
		return json.NewEncoder(e.stdout).Encode(out)
	})
}

// showPass shows first the proofs of work of a pass, and then its way through size bytes.
func (b *bar) showPass(p postdata.Pass, size uint64) {
	nonces := fmt.Sprintf(" for nonces %d to %d", p.Start, p.End-1)
	if groups := int64(p.End-p.Start) / post.NoncesPerGroup; int64(p.Solved) < groups {
		b.show("proofs of work"+nonces, int64(p.Solved), groups, 0)
	} else {
		b.show("reading"+nonces, int64(p.Scanned), int64(size), 1)
	}
}

func verifyPost(f *proofFile, params post.Params, pow post.PowHasher) error {
	params.MinNumUnits = min(params.MinNumUnits, f.Metadata.NumUnits)
	params.MaxNumUnits = max(params.MaxNumUnits, f.Metadata.NumUnits)
	v, err := post.NewVerifier(params, pow, 1)
	if err != nil {
		return err
	}
	return v.Verify(&post.Task{Proof: f.Proof, Statement: f.Metadata, Select: post.All()})
}

func postVerify(e *env) *cobra.Command {
	f := newPostFlags("verify --dir DIR [flags]", "verify PoST data or a proof",
		"Recomputes some labels of each file and the VRF nonce, and checks that identity.key belongs to the data. "+
			"With\n--proof it verifies the output of post prove. The exit code is 1 if something is invalid.")
	percent := f.set.Float64("percent", 0.2, "`percentage` of the labels of each file to recompute")
	path := f.set.String("proof", "", "`file` with a proof, - is standard input")
	part := newFileFlags(f.set, "check")
	f.jsonFlag()
	// Proofs are verified without --dir, too.
	return withRun(f.command, func(ctx context.Context) error {
		if !(*percent > 0 && *percent <= 100) {
			return usagef("--percent: %g, expected more than 0 and at most 100", *percent)
		}
		onlyProof := *f.dir == "" && *path != ""
		if onlyProof {
			*f.dir = "."
		}
		params, err := f.parse()
		switch {
		case err != nil:
			return err
		case onlyProof:
			return verifyProof(e, f, *path, params, nil)
		}
		return verifyData(ctx, e, f, params, part, *percent, *path)
	})
}

func verifyData(
	ctx context.Context, e *env, f *postFlags, params post.Params, part fileFlags, percent float64, path string,
) error {
	meta, err := postdata.LoadMetadata(postdata.At(*f.dir))
	if err != nil {
		return err
	}
	if path != "" {
		params.LabelsPerUnit = meta.LabelsPerUnit
		return verifyProof(e, f, path, params, meta)
	}
	key, ok, err := f.key()
	if err != nil {
		return err
	}
	if ok && key != meta.NodeID {
		return f.verified(e, fmt.Errorf("%s is the key of %s, but the data belongs to %s",
			postKeyFile, key, meta.NodeID), "")
	}
	if err := checkCost(*f.dir, &params); err != nil {
		return err
	}
	err = checkFiles(ctx, postdata.At(*f.dir), meta, part, postdata.CheckConfig{
		Scrypt: params.Scrypt, Percent: percent, Last: true, Threads: postThreads(),
	})
	if altered, bad := errors.AsType[*postdata.AlteredError](err); bad {
		return f.verified(e, altered, "")
	}
	if err != nil {
		return err
	}
	if !part.all() {
		return f.verified(e, nil, fmt.Sprintf("valid: checked %g %% of the labels of the selected files", percent))
	}
	if meta.Nonce == nil {
		return f.verified(e, errNoNonce, "")
	}
	return f.verified(e, postdata.CheckNonce(meta, params.Scrypt),
		fmt.Sprintf("valid: checked %g %% of the labels of each file", percent))
}

// checkFiles checks the sizes and labels of a part. Files outside it may be on other machines.
func checkFiles(
	ctx context.Context, dir postdata.Dir, meta *post.Metadata, part fileFlags, cfg postdata.CheckConfig,
) error {
	files, err := part.bounds()
	if err != nil {
		return err
	}
	layout, err := meta.Layout()
	if err != nil {
		return err
	}
	if files[0] > min(files[1], layout.Files-1) {
		return usagef("no file is selected; the data has files 0 to %d", layout.Files-1)
	}
	sizes := postdata.Surplus
	if part.all() {
		sizes = postdata.Inspect
	}
	if err := sizes(dir, meta); err != nil && !errors.Is(err, postdata.ErrNonceMissing) {
		return err
	}
	cfg.From = &files[0]
	cfg.To = &files[1]
	return postdata.Check(ctx, dir, cfg)
}

// verifyProof verifies a proof, and that it is of some data unless that is nil.
func verifyProof(e *env, f *postFlags, path string, params post.Params, data *post.Metadata) error {
	raw, err := readAll(path)
	if err != nil {
		return err
	}
	var in proofFile
	if err := json.Unmarshal(raw, &in); err != nil {
		return fmt.Errorf("proof: %w", err)
	}
	if data != nil && data.NodeID != in.Metadata.NodeID {
		return f.verified(e, fmt.Errorf("the proof is of %s, but the data belongs to %s",
			in.Metadata.NodeID, data.NodeID), "")
	}
	pow, err := randomx.New(randomx.Config{Key: []byte(post.PowKey)})
	if err != nil {
		return err
	}
	defer pow.Close()
	err = verifyPost(&in, params, pow)
	if err != nil && post.RuleOf(err) == "" {
		return err
	}
	return f.verified(e, err, "valid")
}

// verified prints the result of post verify: what is invalid, or else a text.
func (f *postFlags) verified(e *env, invalid error, text string) error {
	result := map[string]any{"valid": invalid == nil}
	if invalid != nil {
		text, result["reason"] = "invalid: "+invalid.Error(), invalid.Error()
	}
	if altered, ok := errors.AsType[*postdata.AlteredError](invalid); ok {
		result["file"], result["offset"] = altered.File, altered.Offset
	}
	if f.json {
		return verdict(invalid == nil, printJSON(e, result))
	}
	fmt.Fprintln(e.stdout, text)
	return verdict(invalid == nil, nil)
}

// readAll reads at most 1 MiB of a file, or of standard input.
func readAll(path string) ([]byte, error) {
	in := os.Stdin
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		in = f
	}
	return io.ReadAll(io.LimitReader(in, 1<<20))
}
