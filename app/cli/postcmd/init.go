package postcmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

type initFlags struct {
	*postFlags
	id, commitment *string
	units          *uint32
	maxFileSize    *uint64
	files          fileFlags
	threads        *int
	providers      *[]uint
	remote         *[]string
	certs          *string
	yes            *bool
}

func postInit(ui *terminal.UI, runLine Runner) *cobra.Command {
	f := newInitFlags("init --dir DIR [flags]", "initialize PoST data, or resume initialization",
		"Initializes PoST data on the CPU, on the --provider devices, or on the --remote GPU workers. "+
			"You can interrupt the command at any time; running it again resumes the work. If no identity is given, "+
			"a new one is created in identity.key. Several runs can share a directory, each with its own --from-file "+
			"and --to-file. The command asks for confirmation before it deletes labels or creates data that the "+
			"network would reject.\n\nIf labels exist but postdata_metadata.json is missing or damaged, pass --id, "+
			"--commitment and --num-units to restore it. The values are verified against the labels first.\n\n"+
			"The flags of smeshery post postcli are also accepted.")
	p := newPostcliFlags(f, runLine, true)
	return command.WithRun(f.command, func(ctx context.Context) error { return p.run(ctx, ui) })
}

func newInitFlags(use, summary, text string) *initFlags {
	f := &initFlags{postFlags: newPostFlags(use, summary, text)}
	f.id = f.set.String("id", "", "`identity`, in hex or base64")
	f.commitment = f.set.String("commitment", "", "commitment `ATX` that the data is bound to, in hex or base64")
	f.units = f.set.Uint32("num-units", 0, "`number` of units")
	f.maxFileSize = f.set.Uint64("max-file-size", 4<<30, "label file size in `bytes`")
	f.files = newFileFlags(f.set, "initialize")
	f.threads = f.set.Int("threads", hardware.DefaultThreads(), "`cores` to use")
	f.providers = providerFlag(f.set)
	f.remote = f.set.StringSlice("remote", nil,
		"`hosts` that run smeshery run gpu-worker, as HOST or HOST:PORT; all their addresses are used")
	f.certs = f.set.String("certs", "", "data `directory` of a running storage worker, for --remote")
	f.yes = f.yesFlag("deleting labels or using parameters that differ from the network's")
	f.jsonFlag()
	return f
}

// initialize is post init.
func (f *initFlags) initialize(ctx context.Context, ui *terminal.UI, params post.Params) error {
	if config.IsWindowsPath(*f.dir) {
		return command.Usagef("--dir: %s has a drive letter or a backslash, as on Windows", *f.dir)
	}
	if err := f.checkLabels(&params); err != nil {
		return err
	}
	opts, err := f.options(params)
	if err != nil {
		return err
	}
	where, release, err := f.openEngine(ctx, ui, opts)
	if err != nil {
		return err
	}
	defer release()
	if err := f.prepare(ctx, ui, opts); err != nil {
		return err
	}
	var first, end uint64
	bar := progress.NewBar(ui)
	opts.Progress = func(at uint64) { bar.Show("labels on "+where, int64(at-first), int64(end-first), post.LabelSize) }
	session, err := postdata.Open(*opts)
	if err != nil {
		return err
	}
	first, end = session.Span()
	err = session.Run(ctx)
	bar.Close()
	if err != nil {
		return err
	}
	if err := postdata.CheckNonce(new(session.Metadata()), params.Scrypt); err != nil {
		return err
	}
	if f.json {
		_, err := f.printInfo(ui, &params)
		return err
	}
	f.report(ui, session)
	return nil
}

// report prints the state of the data, which is incomplete if only some files were
// initialized.
func (f *initFlags) report(ui *terminal.UI, session *postdata.Session) {
	meta := session.Metadata()
	layout := session.Layout()
	if missing, first := postdata.Incomplete(postdata.At(*f.dir), layout); missing > 0 {
		fmt.Fprintf(ui.Stdout, "%s is incomplete: %d of %d label files of %s are missing, starting with %s\n",
			*f.dir, missing, layout.Files, meta.NodeID, first)
		fmt.Fprintln(ui.Stdout,
			"wait for the other runs, copy their files here, or run post init without --from-file and --to-file")
		return
	}
	fmt.Fprintf(ui.Stdout, "%s holds %s of %d labels for %s\n",
		*f.dir, english.Plural(int(meta.NumUnits), "unit", ""), meta.LabelsPerUnit, meta.NodeID)
	if meta.Nonce != nil {
		fmt.Fprintf(ui.Stdout, "VRF nonce %d\n", *meta.Nonce)
		return
	}
	fmt.Fprintln(ui.Stdout,
		"VRF nonce not found yet: run post init without --from-file and --to-file")
}

// prepare sets the identity, and is the first to write to the directory.
func (f *initFlags) prepare(ctx context.Context, ui *terminal.UI, opts *postdata.Options) error {
	meta, _ := f.metadata() // options has handled its errors
	id, known, err := f.identity(meta)
	if err != nil {
		return err
	}
	if err := f.confirmRisks(ui, opts); err != nil {
		return err
	}
	if !known {
		if !f.files.all() {
			return command.Usagef("--from-file and --to-file need --id: all parts must belong to the same identity")
		}
		var seed [32]byte
		_, _ = rand.Read(seed[:]) // never fails
		if id, err = f.createKey(seed); err != nil {
			return err
		}
	}
	opts.NodeID = id
	return f.restore(ctx, ui, opts)
}

// hasLostMetadata reports whether a directory has labels, but no metadata that can be read.
func hasLostMetadata(dir postdata.Dir) (bool, error) {
	hasLabels, err := postdata.HasLabels(dir)
	if err != nil || !hasLabels {
		return false, err
	}
	return postdata.Unreadable(dir), nil
}

// restore restores a lost metadata file from the flags, if they match the labels.
func (f *initFlags) restore(ctx context.Context, ui *terminal.UI, opts *postdata.Options) error {
	if lost, err := hasLostMetadata(opts.Dir); err != nil || !lost {
		return err
	}
	meta, err := postdata.Restore(ctx, *opts)
	if err != nil {
		return err
	}
	fmt.Fprintf(f.messages(ui), "restored %s: the labels belong to %s\n", post.MetadataFile, meta.NodeID)
	return nil
}

// checkRestorable returns an error if labels exist without metadata and the flags do not say
// how to restore it.
func (f *initFlags) checkRestorable() error {
	if lost, err := hasLostMetadata(postdata.At(*f.dir)); err != nil || !lost { // another run may just have begun
		return err
	}
	_, hasKey, err := f.key()
	if err != nil {
		return err
	}
	knowsIdentity := *f.id != "" || hasKey
	canRestore := knowsIdentity && *f.commitment != "" && *f.units > 0
	if !canRestore {
		return fmt.Errorf("%s has labels, but %s is missing or damaged: restore it, or set --id, "+
			"--commitment and --num-units to the values that the labels were initialized with",
			*f.dir, post.MetadataFile)
	}
	// If a second file exists, the first one is full, and shows the size of all files.
	if first, err := os.Stat(filepath.Join(*f.dir, postdata.FileName(0))); err == nil && !f.isSet("max-file-size") {
		if _, err := os.Stat(filepath.Join(*f.dir, postdata.FileName(1))); err == nil {
			*f.maxFileSize = uint64(first.Size())
		}
	}
	return nil
}

// options combines the flags with existing metadata, except for the identity.
func (f *initFlags) options(params post.Params) (*postdata.Options, error) {
	files, err := f.files.bounds()
	if err != nil {
		return nil, err
	}
	meta, err := f.existingMetadata()
	if err != nil {
		return nil, err
	}
	opts := &postdata.Options{
		Dir: postdata.At(*f.dir), Params: params, NumUnits: *f.units, MaxFileSize: *f.maxFileSize,
		FromFile: files[0], ReadForNonce: true,
	}
	if *f.files.to >= 0 {
		opts.ToFile = &files[1]
	}
	if meta != nil {
		f.inheritSizes(opts, meta)
	}
	if opts.NumUnits == 0 {
		return nil, command.Usagef("--num-units is missing")
	}
	opts.CommitmentATX, err = f.commitmentATX(meta)
	return opts, err
}

// existingMetadata returns the metadata of the directory. It is nil for new data, and if the flags can restore it.
func (f *initFlags) existingMetadata() (*post.Metadata, error) {
	meta, err := f.metadata()
	if meta == nil {
		if err != nil && !errors.Is(err, post.ErrMetadata) {
			return nil, err
		}
		return nil, f.checkRestorable()
	}
	if !f.isSet("num-units") { // only an explicit --num-units may delete labels
		return meta, postdata.Surplus(postdata.At(*f.dir), meta)
	}
	return meta, err
}

// inheritSizes takes each size that no flag gives from the existing data.
func (f *initFlags) inheritSizes(o *postdata.Options, meta *post.Metadata) {
	if !f.isSet("num-units") {
		o.NumUnits = meta.NumUnits
	}
	if !f.isSet("max-file-size") {
		o.MaxFileSize = meta.MaxFileSize
	}
	if !f.isSet("labels-per-unit") {
		o.Params.LabelsPerUnit = meta.LabelsPerUnit
	}
}

// identity returns the owner of the data. Flag, metadata and key file must agree; ok is false without any
// of them.
func (f *initFlags) identity(meta *post.Metadata) (id wire.NodeID, ok bool, err error) {
	known := make(map[string]wire.NodeID)
	if *f.id != "" {
		known["--id"], err = parseID("id", *f.id)
		if err != nil {
			return id, false, err
		}
	}
	if meta != nil {
		known[post.MetadataFile] = meta.NodeID
	}
	key, ok, err := f.key()
	if err != nil {
		return id, false, err
	}
	if ok {
		known[postKeyFile] = key
	}
	var from string
	for _, name := range []string{"--id", post.MetadataFile, postKeyFile} {
		other, ok := known[name]
		switch {
		case !ok:
		case from != "" && other != id:
			return id, false, fmt.Errorf("identity is %[2]s in %[1]s, but %[4]s in %[3]s", from, id, name, other)
		default:
			id = other
			from = name
		}
	}
	return id, from != "", nil
}

func (f *initFlags) commitmentATX(meta *post.Metadata) (id wire.ATXID, err error) {
	if *f.commitment == "" {
		if meta == nil {
			return id, command.Usagef("--commitment is missing")
		}
		return meta.CommitmentATX, nil
	}
	set, err := parseID("commitment", *f.commitment)
	contradictsData := meta != nil && meta.CommitmentATX != wire.ATXID(set)
	if err == nil && contradictsData {
		err = fmt.Errorf("the data is bound to ATX %s, not to %x", meta.CommitmentATX, set)
	}
	return set, err
}
