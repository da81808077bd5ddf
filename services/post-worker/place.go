package postworker

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// errPlace: the requested directory is not allowed or not free.
var errPlace = errors.New("the data cannot be placed there")

// place returns the directory for an identity's data: where it was found, or else the requested or the default one.
func (d *disk) place(ctx context.Context, t *contract.Task, requested string) (postdata.Dir, error) {
	id := t.Node
	if t.SourceDir != "" && t.Dir == "" { // the queue has found no copy here that a move can complete
		name := filepath.Join(d.Path, id.String())
		entry, err := d.entryOf(ctx, id)
		imported := err != nil || entry.String() != name // a file with that name has the path of other data
		for n := 2; d.findingAt(name) != nil || imported && n == 2; n++ {
			name = filepath.Join(d.Path, fmt.Sprint(id, "-", n))
		}
		return postdata.Roots{d.Path}.Dir(name)
	}
	dir, err := d.of(ctx, id, t.Dir)
	if err != nil && !errors.Is(err, postdata.ErrRefused) {
		return dir, &retryError{error: err, after: time.Minute}
	}
	if err != nil || requested == "" || filepath.Clean(requested) == d.Path ||
		filepath.Clean(requested) == dir.String() {
		return dir, err
	}
	to, err := postdata.Roots{d.Path}.Dir(requested)
	if err != nil {
		return dir, fmt.Errorf("%w: %w", errPlace, err)
	}
	_, err = diskwatch.Run(ctx, dir.String(), d.timeout, func(context.Context) (*post.Metadata, error) {
		return postdata.LoadMetadata(dir)
	})
	if errors.Is(err, diskwatch.ErrHung) {
		return dir, err
	}
	if !errors.Is(err, postdata.ErrMetadataMissing) {
		return dir, fmt.Errorf("%w: %s was requested, but %s has data already; delete or move it first",
			errPlace, requested, dir)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.located[id] = to
	return to, nil
}
