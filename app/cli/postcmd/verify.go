package postcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

func postVerify(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("verify --dir DIR [flags]", "verify PoST data or a proof",
		"Recomputes the VRF nonce and a sample of the labels in each file, and checks that identity.key belongs to "+
			"the data. With --proof, it verifies the output of post prove. The exit code is 1 if anything is invalid.")
	percent := f.set.Float64("percent", 0.2, "`percentage` of labels to recompute in each file")
	path := f.set.String("proof", "", "proof `file`, or - for standard input")
	part := newFileFlags(f.set, "check")
	f.jsonFlag()
	// Proofs are verified without --dir, too.
	return command.WithRun(f.command, func(ctx context.Context) error {
		if !(*percent > 0 && *percent <= 100) {
			return command.Usagef("--percent: %g, expected more than 0 and at most 100", *percent)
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
			return verifyProof(ui, f, *path, params, nil)
		}
		return verifyData(ctx, ui, f, params, part, *percent, *path)
	})
}

// verifyData checks the key, a sample of the labels, and the nonce. With the path of a proof, it checks only the proof.
func verifyData(
	ctx context.Context, ui *terminal.UI, f *postFlags, params post.Params, part fileFlags, percent float64,
	path string,
) error {
	meta, err := postdata.LoadMetadata(postdata.At(*f.dir))
	if err != nil {
		return err
	}
	if path != "" {
		params.LabelsPerUnit = meta.LabelsPerUnit
		return verifyProof(ui, f, path, params, meta)
	}
	key, ok, err := f.key()
	if err != nil {
		return err
	}
	if ok && key != meta.NodeID {
		return f.printVerdict(ui, fmt.Errorf("%s is the key of %s, but the data belongs to %s",
			postKeyFile, key, meta.NodeID), "")
	}
	if err := checkCost(*f.dir, &params); err != nil {
		return err
	}
	err = checkFiles(ctx, postdata.At(*f.dir), meta, part, postdata.CheckConfig{
		Scrypt: params.Scrypt, Percent: percent, Last: true, Threads: hardware.DefaultThreads(),
	})
	if altered, bad := errors.AsType[*postdata.AlteredError](err); bad {
		return f.printVerdict(ui, altered, "")
	}
	if err != nil {
		return err
	}
	if !part.all() {
		return f.printVerdict(ui, nil, fmt.Sprintf("valid: checked %g %% of the labels of the selected files", percent))
	}
	if meta.Nonce == nil {
		return f.printVerdict(ui, errNoNonce, "")
	}
	return f.printVerdict(ui, postdata.CheckNonce(meta, params.Scrypt),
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
		return command.Usagef("no file is selected; the data has files 0 to %d", layout.Files-1)
	}
	checkSizes := postdata.Surplus // it finds only what is too much
	if part.all() {
		checkSizes = postdata.Inspect // it also finds what is missing
	}
	if err := checkSizes(dir, meta); err != nil && !errors.Is(err, postdata.ErrNonceMissing) {
		return err
	}
	cfg.From = &files[0]
	cfg.To = &files[1]
	return postdata.Check(ctx, dir, cfg)
}

// verifyProof verifies a proof, and that it is of some data unless that is nil.
func verifyProof(ui *terminal.UI, f *postFlags, path string, params post.Params, data *post.Metadata) error {
	raw, err := readAll(path)
	if err != nil {
		return err
	}
	var in ProofFile
	if err := json.Unmarshal(raw, &in); err != nil {
		return fmt.Errorf("proof %s: %w", path, textfile.WithLine(raw, err))
	}
	if data != nil && data.NodeID != in.Metadata.NodeID {
		return f.printVerdict(ui, fmt.Errorf("the proof is for %s, but the data belongs to %s",
			in.Metadata.NodeID, data.NodeID), "")
	}
	pow, err := randomx.New(randomx.Config{Key: []byte(post.PowKey)})
	if err != nil {
		return err
	}
	defer pow.Close()
	err = verifyPost(&in, params, pow)
	if err != nil && post.RuleOf(err) == "" { // an internal error says nothing about the proof
		return err
	}
	return f.printVerdict(ui, err, "valid")
}

func verifyPost(f *ProofFile, params post.Params, pow post.PowHasher) error {
	params.MinNumUnits = min(params.MinNumUnits, f.Metadata.NumUnits)
	params.MaxNumUnits = max(params.MaxNumUnits, f.Metadata.NumUnits)
	v, err := post.NewVerifier(params, pow, 1)
	if err != nil {
		return err
	}
	return v.Verify(&post.Task{Proof: f.Proof, Statement: f.Metadata, Select: post.All()})
}

// printVerdict prints the result of post verify: what is invalid, or else a text.
func (f *postFlags) printVerdict(ui *terminal.UI, invalid error, text string) error {
	result := map[string]any{"valid": invalid == nil}
	if invalid != nil {
		text = "invalid: " + invalid.Error()
		result["reason"] = invalid.Error()
	}
	if altered, ok := errors.AsType[*postdata.AlteredError](invalid); ok {
		result["file"] = altered.File
		result["offset"] = altered.Offset
	}
	if f.json {
		return command.Verdict(invalid == nil, ui.PrintJSON(result))
	}
	fmt.Fprintln(ui.Stdout, text)
	return command.Verdict(invalid == nil, nil)
}

// readAll reads a file, or standard input.
func readAll(path string) ([]byte, error) {
	if path == "-" {
		return textfile.ReadFrom(os.Stdin, "standard input", textfile.Small)
	}
	return textfile.Read(path, textfile.Small)
}
