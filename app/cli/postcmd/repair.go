package postcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

func postRepair(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("repair --dir DIR [flags]", "find and rewrite corrupt labels",
		"Recomputes one label in every 4 KiB, the amount that a disk loses at a time. After a confirmation, "+
			"it rewrites the labels around each wrong one. This takes 1/256 as long as initialization. "+
			"The command refuses to run while a proof or an initialization is using the directory.")
	yes := f.yesFlag("rewriting labels")
	all := f.set.Bool("all", false, "recompute all labels, which takes as long as initialization")
	part := newFileFlags(f.set, "check")
	threads := f.set.Int("threads", hardware.DefaultThreads(), "`cores` to use, one per file")
	f.jsonFlag()
	return f.withParams(func(ctx context.Context, params post.Params) error {
		files, err := part.bounds()
		if err != nil {
			return err
		}
		if err := f.checkLabels(&params); err != nil {
			return err
		}
		if err := f.checkSurplus(); err != nil {
			return err
		}
		var lock sync.Mutex
		repaired := uint64(0)
		cfg := postdata.RepairConfig{
			Scrypt: params.Scrypt, Block: postdata.SectorLabels, Files: files, Threads: *threads,
			Confirm: func(all []postdata.Damage) error { return ui.Confirm(*yes, damageText(*f.dir, all)) },
			Repaired: func(file string, offset, labels uint64) {
				lock.Lock()
				defer lock.Unlock()
				repaired += labels
				fmt.Fprintf(f.messages(ui), "%s: %d labels starting at byte %d\n", file, labels, offset)
			},
		}
		if *all {
			cfg.Block = 1
		}
		err = postdata.Repair(ctx, postdata.At(*f.dir), cfg)
		switch {
		case errors.Is(err, postdata.ErrCanceled):
			return fmt.Errorf("%w; %d labels were repaired", err, repaired)
		case err != nil:
			return err
		case f.json:
			return ui.PrintJSON(map[string]uint64{"repaired_labels": repaired})
		case repaired == 0:
			fmt.Fprintln(ui.Stdout, "no wrong labels found")
		default:
			fmt.Fprintf(ui.Stdout, "repaired %d labels\n", repaired)
		}
		return nil
	})
}

// checkSurplus fails for data with labels that its metadata does not describe, which no proof can use.
func (f *postFlags) checkSurplus() error {
	m, err := postdata.LoadMetadata(postdata.At(*f.dir))
	if err == nil {
		err = postdata.Surplus(postdata.At(*f.dir), m)
	}
	return err
}

func damageText(dir string, all []postdata.Damage) string {
	lines := []string{"This overwrites wrong labels in " + dir + ":"}
	for _, d := range all {
		line := fmt.Sprintf("  %s: %d of %d checked labels are wrong", d.File, d.Wrong, d.Checked)
		if d.Wrong == d.Checked {
			line += "; the file may belong to different data, which would be lost"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}
