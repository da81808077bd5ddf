package bench

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/bench/history"
)

const planFile = "bench.json"

// plan describes the history in a directory, and how much of it earlier runs have used.
type plan struct {
	Size    Size         `json:"size"`
	History history.Size `json:"history"`
	Genesis time.Time    `json:"genesis"`
	// Loaded is how long the loading took; 0 until it is complete.
	Loaded time.Duration `json:"loaded"`
	// Played is the last layer whose ballots may have been signed.
	Played wire.LayerID `json:"played"`
	// Offered is the number of returning identities whose ATXs may have been sent.
	Offered int `json:"offered"`
}

// newPlan returns the plan of a history whose past ends now.
func newPlan(size Size, now time.Time) (*plan, error) {
	h, err := size.history()
	if err != nil {
		return nil, err
	}
	last := h.Last(size.LayersPerEpoch)
	genesis := now.Add(-time.Duration(last) * size.LayerDuration).UTC().Truncate(time.Second)
	return &plan{Size: size, History: h, Genesis: genesis, Played: last}, nil
}

// readPlan returns the plan of a directory; nil if the directory is empty or missing.
func readPlan(dir string) (*plan, error) {
	raw, err := os.ReadFile(filepath.Join(dir, planFile))
	if errors.Is(err, fs.ErrNotExist) {
		if files, _ := os.ReadDir(dir); len(files) > 0 {
			return nil, fmt.Errorf("%s has files, but no %s; expected a new directory, or one from an earlier run",
				dir, planFile)
		}
		return nil, nil
	}
	p := new(plan)
	if err == nil {
		err = json.Unmarshal(raw, p)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, planFile), err)
	}
	return p, nil
}

func (p *plan) save(dir string) error { return writeJSON(filepath.Join(dir, planFile), p) }

func writeJSON(path string, value any) error {
	raw, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Replace(path, append(raw, '\n'), 0o600)
}

// layerDuration returns the length of layers with which the last played layer begins at a time.
func (p *plan) layerDuration(now time.Time) time.Duration {
	return now.Sub(p.Genesis) / time.Duration(p.Played)
}

// requireSpace fails unless the file system of a directory has some bytes free.
func requireSpace(dir string, required int64, purpose string) error {
	free, _, err := hostos.Space(dir)
	if err == nil && free < uint64(required) {
		err = fmt.Errorf("%s needs about %s of disk space in %s, but %s are free; use another disk or a smaller size",
			purpose, bytesText(float64(required)), dir, bytesText(float64(free)))
	}
	return err
}
