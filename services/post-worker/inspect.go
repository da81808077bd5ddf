package postworker

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// readData describes the data in a directory. It fails if there is none, or if the labels do not match
// the metadata; flaw is why existing data cannot be proved yet.
func (d *disk) readData(dir postdata.Dir) (data contract.PostData, m *post.Metadata, flaw, err error) {
	m, err = postdata.LoadMetadata(dir)
	if err != nil {
		return data, nil, nil, err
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
		err = postdata.Surplus(dir, m) // missing labels are only a flaw, but too many mean wrong metadata
	}
	if err == nil {
		err = d.checkMetadata(dir, m, flaw == nil)
	}
	if err != nil {
		return data, m, nil, err
	}
	data.Complete = flaw == nil
	return data, m, flaw, nil
}

// completeData is readData for tasks that need all labels of an identity.
func (d *disk) completeData(dir postdata.Dir, id wire.NodeID) (*contract.PostData, post.Layout, error) {
	data, m, flaw, err := d.readData(dir)
	if err == nil && data.Node != id {
		err = fmt.Errorf("%w: it belongs to %s, expected %s", ErrOtherIdentity, data.Node, id)
	}
	if err = errors.Join(err, flaw); err != nil {
		return nil, post.Layout{}, err
	}
	layout, err := m.Layout()
	return &data, layout, err
}

// checkMetadata fails if the metadata does not belong to the labels. That takes long, so a success is cached.
func (d *disk) checkMetadata(dir postdata.Dir, meta *post.Metadata, complete bool) error {
	stable := *meta // without the fields that change while labels are made
	stable.Nonce = nil
	stable.NonceValue = nil
	stable.LastPosition = nil
	fingerprint := string(stable.Encode())
	d.mu.Lock()
	checkedBefore := d.checkedMetadata[dir.String()] == fingerprint
	d.mu.Unlock()
	if checkedBefore {
		return nil
	}
	hasLabels, err := postdata.HasLabels(dir)
	if err != nil || !hasLabels {
		return err
	}
	if err := d.compareLabels(dir, meta, complete); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.checkedMetadata[dir.String()] = fingerprint
	return nil
}

// compareLabels compares some labels with what the metadata implies. Complete data may have a few wrong labels: it can
// still prove, and is repaired. Incomplete data may have none, because no labels must be added to doubtful data.
func (d *disk) compareLabels(dir postdata.Dir, meta *post.Metadata, complete bool) error {
	mismatch := postdata.Belongs(dir, meta, d.params.Scrypt)
	if _, hasWrongLabel := errors.AsType[*postdata.AlteredError](mismatch); !hasWrongLabel {
		return mismatch // nil, or a failure to read
	}
	if complete {
		mostlyRight, err := postdata.MostlyRight(dir, meta, d.params.Scrypt)
		if err != nil || mostlyRight {
			return err
		}
	}
	err := fmt.Errorf("%s does not belong to the labels: %w", post.MetadataFile, mismatch)
	return errclass.With(errclass.OtherData, err)
}
