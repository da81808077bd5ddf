package postworker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// scanStep is how long an inspection delays the next one. Fast disks are read one directory at a time.
const scanStep = 20 * time.Millisecond

// inspection reads the directory of one identity. On a slow disk it outlasts the scan that began it.
type inspection struct {
	done chan struct{}
	// data is nil if there is none of the identity; flaw is why it cannot be used, and names the directory.
	data *contract.PostData
	flaw error
}

// wait returns when the inspection is done or ctx ends.
func (in *inspection) wait(ctx context.Context) {
	select {
	case <-in.done:
	case <-ctx.Done():
	}
}

// scan inspects the directories of all identities, and waits a part of the timeout for slow ones. If the data directory
// hangs, it returns that error, and inspects the directories that it knows: they may be on other disks.
func (d *disk) scan(ctx context.Context, group *actor.Group, p *post.Params) error {
	ids, err := d.identities(ctx)
	var begun []*inspection
	for _, id := range ids {
		in := d.begin(id)
		if in == nil || ctx.Err() != nil {
			continue
		}
		begun = append(begun, in)
		group.Spawn(func() {
			defer close(in.done)
			// Corrupt files of one identity must not restart the worker of all.
			in.flaw = actor.Safely(func() (err error) {
				in.data, err = d.inspect(ctx, id, p)
				return err
			})
		})
		step, cancel := context.WithTimeout(ctx, scanStep)
		in.wait(step)
		cancel()
	}
	patience, cancel := context.WithTimeout(ctx, d.timeout/4)
	defer cancel()
	for _, in := range begun {
		in.wait(patience)
	}
	return err
}

// identities reads the disk's secret and returns the identities that have a directory.
func (d *disk) identities(ctx context.Context) (ids []wire.NodeID, err error) {
	if _, err = d.readSecret(ctx); err == nil {
		ids, err = diskwatch.Run(ctx, d.dir, d.timeout, func(context.Context) ([]wire.NodeID, error) {
			found, err := postdata.Identities(d.dir)
			if m, err := postdata.LoadMetadata(postdata.At(d.dir)); err == nil {
				found = append(found, m.NodeID)
			}
			return found, err
		})
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case errors.Is(err, diskwatch.ErrHung):
		return slices.Collect(maps.Keys(d.located)), err
	case err != nil: // like an unmounted disk: nothing on it can be used
		d.secret = ""
		clear(d.inspections)
		return nil, err
	}
	return ids, nil
}

// begin returns a new inspection; nil if the identity has one.
func (d *disk) begin(id wire.NodeID) *inspection {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.inspections[id] != nil {
		return nil
	}
	d.inspections[id] = &inspection{done: make(chan struct{})}
	return d.inspections[id]
}

// outdate discards what a scan has found of an identity, or has not found, because a task has changed its data since.
func (d *disk) outdate(id wire.NodeID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.inspections[id] = nil
}

// inspect returns an identity's data if it has some, and why that cannot be used.
func (d *disk) inspect(ctx context.Context, id wire.NodeID, p *post.Params) (*contract.PostData, error) {
	home := filepath.Join(d.dir, id.String())
	dir, err := d.of(ctx, id)
	if err != nil {
		return nil, flawAt(home, err)
	}
	data, err := diskwatch.Run(ctx, dir.String(), d.timeout, func(context.Context) (*contract.PostData, error) {
		data, _, flaw, err := d.data(dir, p)
		switch {
		case err == nil && data.Node != id:
			return nil, fmt.Errorf("%w: %s", ErrOtherIdentity, data.Node)
		case err == nil:
			return &data, flaw
		case errors.Is(err, postdata.ErrMetadataMissing) && dir.String() == home:
			if labels, readErr := postdata.HasLabels(dir); readErr == nil && !labels {
				return nil, nil // an empty directory has no data
			}
		}
		return nil, err
	})
	return data, flawAt(dir.String(), err)
}

// flawAt adds the directory to an error that does not name it.
func flawAt(dir string, err error) error {
	if err == nil || errors.Is(err, diskwatch.ErrHung) {
		return err
	}
	return fmt.Errorf("%s: %w", dir, err)
}

// collect moves the results of inspections into an announcement. It returns the errors of disks that hang.
func (d *disk) collect(r *contract.AnnounceRequest) (hung []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r.Disk = d.secret
	byID := func(a, b wire.NodeID) int { return bytes.Compare(a[:], b[:]) }
	for _, id := range slices.SortedFunc(maps.Keys(d.inspections), byID) {
		in := d.inspections[id]
		if in == nil {
			delete(d.inspections, id)
		}
		if in == nil || !closed(in.done) {
			r.Pending = append(r.Pending, id)
			continue
		}
		delete(d.inspections, id)
		if in.data != nil {
			r.Data = append(r.Data, *in.data)
		}
		if in.flaw != nil {
			r.Damaged = append(r.Damaged, contract.DamagedData{Node: id, Reason: reason(in.flaw)})
		}
		if errors.Is(in.flaw, diskwatch.ErrHung) {
			hung = append(hung, reason(in.flaw))
		}
	}
	return hung
}

func closed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// reason returns an error as a text that fits into a request. Names of files may have any bytes.
func reason(err error) string {
	text := err.Error()
	return strings.ToValidUTF8(text[:min(len(text), contract.MaxReason)], "?")
}
