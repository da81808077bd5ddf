package postcmd

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

var errNoNonce = errors.New(post.MetadataFile + " has no VRF nonce; run post nonce, which reads it from the labels")

func postNonce(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("nonce --dir DIR", "find a lost VRF nonce",
		"Reads all labels to find the VRF nonce and writes it to the metadata, replacing an incorrect one.\n"+
			"A search of only some of the files never replaces a valid nonce.")
	part := newFileFlags(f.set, "read")
	return f.withParams(func(ctx context.Context, params post.Params) error {
		files, err := part.bounds()
		if err != nil {
			return err
		}
		m, err := f.findNonce(ctx, &params, files)
		if err != nil {
			return err
		}
		if m.Nonce == nil {
			fmt.Fprintln(ui.Stdout, "none of these labels is a nonce; post init searches beyond the data")
			return command.ErrCheckFailed
		}
		fmt.Fprintf(ui.Stdout, "nonce %d\n", *m.Nonce)
		return nil
	})
}

// findNonce returns the metadata after the search. It has a valid nonce, or none.
func (f *postFlags) findNonce(ctx context.Context, params *post.Params, files [2]uint64) (*post.Metadata, error) {
	dir := postdata.At(*f.dir)
	meta, err := postdata.LoadMetadata(dir)
	if err != nil {
		return nil, err
	}
	cost, err := f.cost(meta, params)
	if err != nil {
		return nil, fmt.Errorf("%w; run post verify", err)
	}
	onlySomeFiles := files != [2]uint64{0, math.MaxUint64}
	keepsNonce := onlySomeFiles && meta.Nonce != nil && postdata.CheckNonce(meta, cost) == nil
	if keepsNonce {
		return meta, nil // it may be from another file, and better than all of these
	}
	_, err = postdata.SearchNonce(ctx, dir, &files[0], &files[1])
	if err != nil && !errors.Is(err, postdata.ErrNonceNotFound) {
		return nil, err
	}
	if err := postdata.DropWrongNonce(dir, cost); err != nil {
		return nil, err
	}
	return postdata.LoadMetadata(dir)
}
