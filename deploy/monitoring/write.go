package monitoring

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Files returns the generated files, by their paths relative to this directory.
func Files() (map[string][]byte, error) {
	out := map[string][]byte{"rules/smeshery.rules.yml": Rules()}
	all, err := Dashboards()
	if err != nil {
		return nil, err
	}
	for i := range all {
		b, err := json.MarshalIndent(all[i], "", "  ")
		if err != nil {
			return nil, fmt.Errorf("dashboard %s: %w", *all[i].Uid, err)
		}
		out["dashboards/"+strings.TrimPrefix(*all[i].Uid, uidPrefix)+".json"] = append(b, '\n')
	}
	return out, nil
}

// Write writes the generated files to dir.
func Write(dir string) error {
	files, err := Files()
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return fmt.Errorf("directory of %s: %w", name, err)
		}
		if err := os.WriteFile(path, files[name], 0o644); err != nil {
			return err
		}
	}
	return nil
}
