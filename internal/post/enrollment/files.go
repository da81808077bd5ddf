package enrollment

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// readJSON leaves the value unchanged if the file is missing.
func readJSON(path string, value any) error {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(content, value); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// writeJSON writes nothing if the file has the value already.
func writeJSON(path string, value any) error {
	content, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	if old, _ := os.ReadFile(path); bytes.Equal(old, content) { // an unreadable file is replaced
		return nil
	}
	return atomicfile.Replace(path, content, 0o600)
}
