package postcmd

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// postKeyFile is the key file that post init creates next to the data.
const postKeyFile = "identity.key"

// New returns the command post.
func New(ui *terminal.UI, runLine Runner) *cobra.Command {
	return command.Parent(ui, "post", "initialize, prove and verify PoST data manually", "",
		postInit(ui, runLine), postProve(ui), postVerify(ui), postInfo(ui), postProviders(ui), postBench(ui),
		postServiceFlags(ui),
		postNonce(ui), postRepair(ui), postMerge(ui), postReset(ui), postcli(ui, runLine))
}

// postFlags are the flags that commands on PoST data share.
type postFlags struct {
	command       *cobra.Command
	set           *pflag.FlagSet
	dir           *string
	labelsPerUnit *uint64
	scryptN       *uint64
	json          bool
	// network is set by parse.
	network network.Params
}

func (f *postFlags) jsonFlag() { f.set.BoolVar(&f.json, "json", false, "print the result as JSON") }

func (f *postFlags) yesFlag(what string) *bool {
	return f.set.Bool("yes", false, "do not ask for confirmation before "+what)
}

// messages returns where text goes, so that it is not mixed with JSON.
func (f *postFlags) messages(ui *terminal.UI) io.Writer { return ui.ForText(f.json).Stdout }

func newPostFlags(use, summary, text string) *postFlags {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	fs := c.Flags()
	fs.SetNormalizeFunc(postcliNames)
	nodeconfig.NetworkFlag(fs)
	fs.String("preset", network.MainnetName, "`network` whose parameters apply if --network is not set")
	return &postFlags{
		command: c, set: fs, dir: fs.String("dir", "", "PoST data `directory`"),
		labelsPerUnit: fs.Uint64("labels-per-unit", 0, "`number` of labels per unit; default is the network's"),
		scryptN:       fs.Uint64("scrypt-n", 0, "scrypt `N` parameter for labels; default is the network's"),
	}
}

// withParams is command.WithRun for a command that needs the result of parse.
func (f *postFlags) withParams(run func(context.Context, post.Params) error) *cobra.Command {
	return command.WithRun(f.command, func(ctx context.Context) error {
		params, err := f.parse()
		if err != nil {
			return err
		}
		return run(ctx, params)
	})
}

// parse returns the network's parameters, with those that flags override.
func (f *postFlags) parse() (post.Params, error) {
	if *f.dir == "" {
		return post.Params{}, command.Usagef("--dir is missing")
	}
	if threads, _ := f.set.GetInt("threads"); threads < 0 { // some commands have none
		return post.Params{}, command.Usagef("--threads: %d is negative", threads)
	}
	var err error
	if f.network, err = nodeconfig.Params(f.set); err != nil {
		return post.Params{}, err
	}
	params := atx.PostParams(&f.network)
	if *f.labelsPerUnit > 0 {
		params.LabelsPerUnit = *f.labelsPerUnit
	}
	if n := *f.scryptN; n == 1 || n&(n-1) != 0 {
		return post.Params{}, command.Usagef("--scrypt-n: %d, expected a power of two, at least 2", n)
	}
	if *f.scryptN > 0 {
		params.Scrypt.N = *f.scryptN
	}
	return params, nil
}

// cost returns the scrypt cost of the labels in the directory; the cost of the flags if there are none.
func (f *postFlags) cost(meta *post.Metadata, params *post.Params) (post.Scrypt, error) {
	if labels, err := postdata.HasLabels(postdata.At(*f.dir)); err != nil || !labels {
		return params.Scrypt, err
	}
	return postdata.FindCost(postdata.At(*f.dir), meta)
}

// checkCost fails if the directory has labels of another network's cost: all would seem to be wrong.
// Missing and damaged files are left to the command.
func checkCost(dir string, params *post.Params) error {
	if meta, _ := postdata.LoadMetadata(postdata.At(dir)); meta != nil {
		if cost, err := postdata.FindCost(postdata.At(dir), meta); err == nil && cost.N != params.Scrypt.N {
			return fmt.Errorf("the labels in %s have scrypt N %d, not %d: set --network, --preset or --scrypt-n",
				dir, cost.N, params.Scrypt.N)
		}
	}
	return nil
}

// checkLabels fails if a command would overwrite or continue labels that it only takes for wrong.
func (f *postFlags) checkLabels(params *post.Params) error {
	meta, _ := f.metadata()
	if err := checkCost(*f.dir, params); err != nil || meta == nil {
		return err
	}
	return postdata.Foreign(postdata.At(*f.dir), meta, params.Scrypt)
}

// isSet reports whether a flag is on the command line.
func (f *postFlags) isSet(name string) bool { return f.set.Changed(name) }

// metadata reads the directory's metadata; nil if there is none.
func (f *postFlags) metadata() (*post.Metadata, error) {
	m, err := postdata.LoadMetadata(postdata.At(*f.dir))
	if errors.Is(err, postdata.ErrMetadataMissing) {
		return nil, nil
	}
	return m, err
}

// key returns the identity of the key file next to the data; ok is false without one.
func (f *postFlags) key() (id wire.NodeID, ok bool, err error) {
	key, err := keyfile.ReadKey(filepath.Join(*f.dir, postKeyFile))
	if errors.Is(err, fs.ErrNotExist) {
		return id, false, nil
	}
	if err != nil {
		return id, false, err
	}
	return key.NodeID(), true, nil
}

// createKey creates an identity and stores its key next to the data.
func (f *postFlags) createKey(seed [32]byte) (wire.NodeID, error) {
	key := signing.NewKey(seed)
	if err := os.MkdirAll(*f.dir, 0o700); err != nil {
		return wire.NodeID{}, err
	}
	return key.NodeID(), keyfile.Store(*f.dir, keyfile.Identity{Name: postKeyFile, Key: key})
}

// parseID parses 32 bytes in hex or base64.
func parseID(name, text string) (out [32]byte, err error) {
	raw, err := hex.DecodeString(strings.TrimPrefix(text, "0x"))
	if err != nil {
		raw, err = base64.StdEncoding.DecodeString(text)
	}
	if err != nil || len(raw) != 32 {
		return out, command.Usagef("--%s: %q is not 32 bytes in hex or base64", name, text)
	}
	return [32]byte(raw), nil
}
