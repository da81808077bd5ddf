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
	"github.com/smeshery/smeshery/pkg/wire"
)

// errPlace: the requested directory is not allowed or not free.
var errPlace = errors.New("the data cannot be placed there")

// chooseDir returns the directory for an identity's data: where it was found, or else the requested or the default one.
func (d *disk) chooseDir(ctx context.Context, task *contract.Task, in *contract.PostInitInput) (postdata.Dir, error) {
	if in.IsMove && task.Dir == "" { // the queue has found no copy here that a move can complete
		return d.unusedDir(ctx, task.Node)
	}
	current, err := d.dirOf(ctx, task.Node, task.Dir)
	if errors.Is(err, postdata.ErrRefused) {
		return current, err
	}
	if err != nil {
		return current, &retryError{error: err, after: time.Minute}
	}
	requested := in.Dir
	anywhereOnDisk := requested == "" || filepath.Clean(requested) == d.Path
	if anywhereOnDisk || filepath.Clean(requested) == current.String() {
		return current, nil
	}
	return d.placeAt(ctx, task.Node, current, requested)
}

// unusedDir returns the first of the directories ID, ID-2, ID-3, … in which the last scan has found nothing.
func (d *disk) unusedDir(ctx context.Context, id wire.NodeID) (postdata.Dir, error) {
	path := filepath.Join(d.Path, id.String())
	entry, err := d.entryOf(ctx, id)
	pointsElsewhere := err != nil || entry.String() != path // after an import, it is a file with the path of the data
	taken := pointsElsewhere || d.findingAt(path) != nil
	for n := 2; taken; n++ {
		path = filepath.Join(d.Path, fmt.Sprint(id, "-", n))
		taken = d.findingAt(path) != nil
	}
	return postdata.Roots{d.Path}.Dir(path)
}

// placeAt makes the requested directory the identity's. It fails if that directory is not on this disk, or if the
// identity's current directory may have data.
func (d *disk) placeAt(
	ctx context.Context, id wire.NodeID, current postdata.Dir, requested string,
) (postdata.Dir, error) {
	target, err := postdata.Roots{d.Path}.Dir(requested)
	if err != nil {
		return current, fmt.Errorf("%w: %w", errPlace, err)
	}
	_, err = diskwatch.Run(ctx, current.String(), d.timeout, func(context.Context) (*post.Metadata, error) {
		return postdata.LoadMetadata(current)
	})
	if errors.Is(err, diskwatch.ErrHung) {
		return current, err
	}
	if !errors.Is(err, postdata.ErrMetadataMissing) {
		return current, fmt.Errorf("%w: %s was requested, but %s already has data; delete or move it first",
			errPlace, requested, current)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.located[id] = target
	return target, nil
}
