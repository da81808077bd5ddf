package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/engine/cpu"
	"github.com/smeshery/smeshery/internal/engine/postdata"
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
}

func postInit(e *env) *cobra.Command {
	f := &initFlags{postFlags: newPostFlags("init --dir DIR [flags]", "initialize PoST data, or resume",
		"Initializes PoST data on the CPU, or on the devices of --provider. Existing data is resumed, "+
			"so it can be interrupted at\nany time. Without an identity a new one is created, in identity.key.\n\n"+
			"If labels exist but postdata_metadata.json is missing or damaged, --id, --commitment and\n"+
			"--num-units restore it, after they were verified against the labels.")}
	f.id = f.set.String("id", "", "`identity`, in hex or base64")
	f.commitment = f.set.String("commitment", "", "`ATX` that the data is bound to, in hex or base64")
	f.units = f.set.Uint32("num-units", 0, "`number` of units")
	f.maxFileSize = f.set.Uint64("max-file-size", 4<<30, "`bytes` of a label file")
	f.files = newFileFlags(f.set, "initialize")
	f.threads = f.set.Int("threads", postThreads(), "`cores` to use")
	f.providers = providerFlag(f.set)
	f.jsonFlag()
	return e.withRun(f.command, func(ctx context.Context, args []string) (int, error) {
		params, err := f.parse(args)
		if err != nil {
			return exitError, err
		}
		if err := f.checkLabels(&params); err != nil {
			return exitError, err
		}
		opts, err := f.options(params)
		if err != nil {
			return exitError, err
		}
		engine, err := openProviders(e, *f.providers, *f.threads, cpu.InitializingNice)
		if err != nil {
			return exitError, err
		}
		defer engine.Close()
		opts.Engine, opts.BatchSize = engine.Until(ctx.Done()), engine.BatchSize(opts.Params.Scrypt.N)
		if err := f.prepare(ctx, e, opts); err != nil {
			return exitError, err
		}
		labels, _ := post.NumLabels(opts.NumUnits, opts.Params.LabelsPerUnit)
		bar := newBar(e, "labels on "+providerNames(*f.providers), labels)
		bar.itemSize = post.LabelSize
		opts.Progress = bar.to
		session, err := postdata.Open(*opts)
		if err != nil {
			return exitError, err
		}
		err = session.Run(ctx)
		bar.done()
		if err == nil {
			err = verifyNonce(new(session.Metadata()), params.Scrypt)
		}
		if errors.Is(err, postdata.ErrCanceled) {
			return exitInterrupted, err
		}
		if err != nil {
			return exitError, err
		}
		if f.json {
			_, err := f.printInfo(e)
			return exitOK, err
		}
		f.report(e, session)
		return exitOK, nil
	})
}

// report prints the state of the data, which is incomplete if only some files were
// initialized.
func (f *initFlags) report(e *env, session *postdata.Session) {
	meta, layout := session.Metadata(), session.Layout()
	if missing, first := postdata.Incomplete(postdata.At(*f.dir), layout); missing > 0 {
		fmt.Fprintf(e.stdout, "%s is incomplete: %d of %d label files of %s are missing, from %s on\n",
			*f.dir, missing, layout.Files, meta.NodeID, first)
		fmt.Fprintln(e.stdout,
			"copy them from where they were initialized, or run post init without --from-file and --to-file")
		return
	}
	fmt.Fprintf(e.stdout, "%s holds %d units of %d labels for %s\n",
		*f.dir, meta.NumUnits, meta.LabelsPerUnit, meta.NodeID)
	if meta.Nonce != nil {
		fmt.Fprintf(e.stdout, "VRF nonce %d\n", *meta.Nonce)
		return
	}
	fmt.Fprintln(e.stdout,
		"VRF nonce not found yet: run post nonce, and if it finds none, post init without --from-file and --to-file")
}

// prepare sets the identity, and is the first to write to the directory.
func (f *initFlags) prepare(ctx context.Context, e *env, opts *postdata.Options) (err error) {
	if err := opts.Validate(); err != nil {
		return err
	}
	meta, _ := f.metadata() // options has handled its errors
	if opts.NodeID, err = f.identity(meta); err != nil {
		return err
	}
	return f.restore(ctx, e, opts)
}

// restore restores a lost metadata file from the flags, if they match the labels.
func (f *initFlags) restore(ctx context.Context, e *env, opts *postdata.Options) error {
	labels, err := postdata.HasLabels(opts.Dir)
	if err != nil || !labels || !postdata.Unreadable(opts.Dir) {
		return err
	}
	meta, err := postdata.Restore(ctx, *opts)
	if err != nil {
		return err
	}
	fmt.Fprintf(f.messages(e), "restored %s: the labels belong to %s\n", post.MetadataFile, meta.NodeID)
	return nil
}

// lostMetadata returns an error if labels exist without metadata and the flags do not say
// how to restore it.
func (f *initFlags) lostMetadata() error {
	labels, err := postdata.HasLabels(postdata.At(*f.dir))
	if err != nil || !labels {
		return err
	}
	_, key, err := f.key()
	if err != nil {
		return err
	}
	if (*f.id == "" && !key) || *f.commitment == "" || *f.units == 0 {
		return fmt.Errorf("%s has labels, but %s is missing or damaged: restore it, or set --id, "+
			"--commitment and --num-units to the values that the labels were initialized with",
			*f.dir, post.MetadataFile)
	}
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
	meta, err := f.metadata()
	if meta == nil && (err == nil || errors.Is(err, post.ErrMetadata)) {
		err = f.lostMetadata()
	}
	if meta != nil && !f.isSet("num-units") {
		err = postdata.Surplus(postdata.At(*f.dir), meta) // only an explicit --num-units may delete labels
	}
	if err != nil {
		return nil, err
	}
	o := &postdata.Options{
		Dir: postdata.At(*f.dir), Params: params, NumUnits: *f.units, MaxFileSize: *f.maxFileSize,
		FromFile: files[0],
	}
	if *f.files.to >= 0 {
		o.ToFile = &files[1]
	}
	if meta != nil {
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
	if o.NumUnits == 0 {
		return nil, usagef("--num-units is missing")
	}
	o.CommitmentATX, err = f.commitmentATX(meta)
	return o, err
}

// identity returns the owner of the data. Flag, metadata and key file must agree. Without any
// of them it creates an identity.
func (f *initFlags) identity(meta *post.Metadata) (id wire.NodeID, err error) {
	known := make(map[string]wire.NodeID)
	if *f.id != "" {
		if known["--id"], err = id32("id", *f.id); err != nil {
			return id, err
		}
	}
	if meta != nil {
		known[post.MetadataFile] = meta.NodeID
	}
	key, ok, err := f.key()
	if err != nil {
		return id, err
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
			return id, fmt.Errorf("identity is %[2]s in %[1]s, but %[4]s in %[3]s", from, id, name, other)
		default:
			id, from = other, name
		}
	}
	if from != "" {
		return id, nil
	}
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails
	return f.createKey(seed)
}

func (f *initFlags) commitmentATX(meta *post.Metadata) (id wire.ATXID, err error) {
	if *f.commitment == "" {
		if meta == nil {
			return id, usagef("--commitment is missing")
		}
		return meta.CommitmentATX, nil
	}
	set, err := id32("commitment", *f.commitment)
	if err == nil && meta != nil && meta.CommitmentATX != wire.ATXID(set) {
		err = fmt.Errorf("the data is bound to ATX %s, not to %x", meta.CommitmentATX, set)
	}
	return set, err
}

// bar shows progress: a line that is updated on a terminal, a line every 10 seconds
// elsewhere.
type bar struct {
	mu           sync.Mutex
	out          io.Writer
	live         bool
	what         string
	itemSize     float64 // in bytes; 0 if what is counted is no data
	total, from  uint64
	at           uint64
	began, shown time.Time
}

func newBar(e *env, what string, total uint64) *bar {
	return &bar{out: e.stderr, live: e.terminal, what: what, total: total, began: time.Now(), shown: time.Now()}
}

func (b *bar) to(at uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.at == 0 {
		b.from = at
	}
	b.at = at
	every := 10 * time.Second
	if b.live {
		every = liveEvery
	}
	if time.Since(b.shown) >= every {
		b.shown = time.Now()
		b.show()
	}
}

// show writes the line. The caller must hold the lock.
func (b *bar) show() {
	speed := float64(b.at-min(b.from, b.at)) / time.Since(b.began).Seconds()
	line := fmt.Sprintf("%5.1f %% of %d %s, %.0f/s", 100*float64(b.at)/float64(max(b.total, 1)), b.total, b.what, speed)
	if b.itemSize > 0 {
		line += fmt.Sprintf(", %.2f MiB/s", speed*b.itemSize/(1<<20))
	}
	if speed > 0 && b.at < b.total {
		line += fmt.Sprintf(", %s left",
			time.Duration(float64(b.total-b.at)/speed*float64(time.Second)).Round(time.Second))
	}
	if b.live {
		fmt.Fprintf(b.out, "\r\x1b[K%s", line)
		return
	}
	fmt.Fprintln(b.out, line)
}

func (b *bar) done() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.live && b.at > 0 {
		b.show()
		fmt.Fprintln(b.out)
	}
}
