package postworker

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// data describes the data in a directory. It fails if there is none, or if the labels do not match
// the metadata; flaw is why existing data cannot be proved yet.
func (d *disk) data(dir postdata.Dir) (data contract.PostData, m *post.Metadata, flaw, err error) {
	m, err = postdata.LoadMetadata(dir)
	if err != nil {
		return data, nil, nil, explained(err)
	}
	data = contract.PostData{
		Node: m.NodeID, Commitment: m.CommitmentATX, Units: m.NumUnits, LabelsPerUnit: m.LabelsPerUnit, Nonce: m.Nonce,
		Dir: nameOf(dir), Growing: postdata.Growing(dir, m),
	}
	if want := d.params.LabelsPerUnit; m.LabelsPerUnit != want {
		return data, m, nil, &postdata.MismatchError{
			Param: "LabelsPerUnit", Have: fmt.Sprint(m.LabelsPerUnit), Expected: fmt.Sprint(want),
		}
	}
	if flaw = postdata.Inspect(dir, m); flaw != nil {
		err = postdata.Surplus(dir, m)
	}
	if err == nil {
		err = d.belongs(dir, m, flaw == nil)
	}
	if err != nil {
		return data, m, nil, explained(err)
	}
	data.Complete = flaw == nil
	return data, m, flaw, nil
}

// completeData is data for tasks that need all labels of an identity.
func (d *disk) completeData(dir postdata.Dir, id wire.NodeID) (*contract.PostData, post.Layout, error) {
	data, m, flaw, err := d.data(dir)
	if err == nil && data.Node != id {
		err = fmt.Errorf("%w: it is of %s, expected %s", ErrOtherIdentity, data.Node, id)
	}
	if err = errors.Join(err, flaw); err != nil {
		return nil, post.Layout{}, err
	}
	layout, err := m.Layout()
	return &data, layout, err
}

// belongs compares the labels with metadata that was not checked before. Complete data may have wrong labels: it can
// still prove, and is repaired. More labels must not be added to doubtful data.
func (d *disk) belongs(dir postdata.Dir, m *post.Metadata, complete bool) error {
	about := *m
	about.Nonce, about.NonceValue, about.LastPosition = nil, nil, nil // these change while labels are made
	text := string(about.Encode())
	d.mu.Lock()
	known := d.checked[dir.String()] == text
	d.mu.Unlock()
	if known {
		return nil
	}
	labels, err := postdata.HasLabels(dir)
	if err != nil || !labels {
		return err
	}
	err = postdata.Belongs(dir, m, d.params.Scrypt)
	if _, wrong := errors.AsType[*postdata.AlteredError](err); !wrong && err != nil {
		return err
	}
	if err != nil && complete {
		if right, unknown := postdata.MostlyRight(dir, m, d.params.Scrypt); unknown != nil {
			return unknown
		} else if right {
			err = nil
		}
	}
	if err != nil {
		return fmt.Errorf("%s does not belong to the labels: %w", post.MetadataFile, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.checked[dir.String()] = text
	return nil
}

// explained adds what to do to an error about permissions.
func explained(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w; this worker runs as user %d: run it as the owner, or in a group that may read the data",
			err, os.Geteuid())
	}
	return err
}
