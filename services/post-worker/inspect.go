package postworker

import (
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// data describes the data in a directory. It fails if there is none, or if the labels do not match
// the metadata; flaw is why existing data cannot be proved yet.
func (d *disk) data(dir postdata.Dir, p *post.Params) (data contract.PostData, m *post.Metadata, flaw, err error) {
	m, err = postdata.LoadMetadata(dir)
	if err != nil {
		return data, nil, nil, err
	}
	data = contract.PostData{
		Node: m.NodeID, Commitment: m.CommitmentATX, Units: m.NumUnits, LabelsPerUnit: m.LabelsPerUnit, Nonce: m.Nonce,
	}
	if m.LabelsPerUnit != p.LabelsPerUnit {
		return data, m, nil, &postdata.MismatchError{
			Param: "LabelsPerUnit", Have: fmt.Sprint(m.LabelsPerUnit), Expected: fmt.Sprint(p.LabelsPerUnit),
		}
	}
	if err := postdata.Surplus(dir, m); err != nil {
		return data, m, nil, err
	}
	if err := d.belongs(dir, m, p); err != nil {
		return data, m, nil, err
	}
	flaw = postdata.Inspect(dir, m)
	data.Complete = flaw == nil
	return data, m, flaw, nil
}

// belongs compares the labels with metadata that was not checked before.
func (d *disk) belongs(dir postdata.Dir, m *post.Metadata, p *post.Params) error {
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
	if err := postdata.Belongs(dir, m, p.Scrypt); err != nil {
		return fmt.Errorf("%s does not belong to the labels: %w", post.MetadataFile, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.checked[dir.String()] = text
	return nil
}
