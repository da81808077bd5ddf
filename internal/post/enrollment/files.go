package enrollment

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

// writeTimeout bounds the time for which a hung disk blocks a Registry, and with it the requests of all workers.
const writeTimeout = 5 * time.Second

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
	_, err = diskwatch.Run(context.Background(), path, writeTimeout, func(context.Context) (struct{}, error) {
		defer diskwatch.Call(path)()
		return struct{}{}, replaceIfChanged(path, content)
	})
	return err
}

func replaceIfChanged(path string, content []byte) error {
	if old, _ := os.ReadFile(path); bytes.Equal(old, content) { // an unreadable file is replaced
		return nil
	}
	return atomicfile.Replace(path, content, 0o600)
}
