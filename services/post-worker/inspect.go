package postworker

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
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

// scan returns all data on the disk, and what is wrong with it.
func (d *disk) scan(p *post.Params) (all []contract.PostData, damaged []contract.DamagedData, err error) {
	entries, err := os.ReadDir(d.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, fmt.Errorf("data directory: %w", err)
	}
	if m, err := postdata.LoadMetadata(postdata.At(d.dir)); err == nil {
		data, _, flaw, err := d.data(d.whole(), p)
		if err == nil {
			all = append(all, data)
			err = flaw
		}
		damaged = appendFlaw(damaged, m.NodeID, d.dir, err)
	}
	for _, e := range entries {
		raw, err := hex.DecodeString(e.Name())
		if err != nil || len(raw) != 32 || !e.IsDir() && !e.Type().IsRegular() && e.Type() != fs.ModeSymlink {
			continue
		}
		id := wire.NodeID(raw)
		dir, err := d.roots.Find(d.dir, id)
		if err != nil {
			damaged = appendFlaw(damaged, id, filepath.Join(d.dir, e.Name()), err)
			continue
		}
		data, _, flaw, err := d.data(dir, p)
		if err == nil && data.Node != id {
			err = fmt.Errorf("%w: %s", ErrOtherIdentity, data.Node)
		}
		if errors.Is(err, postdata.ErrMetadataMissing) {
			if labels, readErr := postdata.HasLabels(dir); readErr == nil && !labels {
				continue // an empty directory has no data
			}
		}
		if err == nil {
			all = append(all, data)
			err = flaw
		}
		damaged = appendFlaw(damaged, id, dir.String(), err)
	}
	return all, damaged, nil
}

func appendFlaw(all []contract.DamagedData, id wire.NodeID, dir string, err error) []contract.DamagedData {
	if err == nil {
		return all
	}
	reason := fmt.Sprintf("%s: %v", dir, err)
	return append(all, contract.DamagedData{Node: id, Reason: reason[:min(len(reason), contract.MaxReason)]})
}
