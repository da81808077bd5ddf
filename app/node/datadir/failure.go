package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// failureFile has the time and the error with which the last process of a directory has exited.
const failureFile = "failure"

// RecordFailure keeps the error with which a node or a worker exits, for the commands that then find no process. It
// writes only to a directory in which one has run. It may fail silently, because the process prints that error too.
func RecordFailure(dir string, now time.Time, failure error) {
	if errors.Is(failure, ErrInUse) || !hasNetwork(dir) || Check(dir) != nil {
		return
	}
	text := fmt.Sprintf("at %s UTC: %v", now.UTC().Format(time.DateTime), failure)
	_ = atomicfile.Replace(filepath.Join(dir, failureFile), []byte(text), 0o600)
}

// ForgetFailure is for each start and each clean stop, so that no old error is blamed for a later process.
func ForgetFailure(dir string) {
	if hasNetwork(dir) {
		_ = os.Remove(filepath.Join(dir, failureFile)) // usually there is none
	}
}

// LastFailure returns the time and the error of RecordFailure as a text; empty if there is none.
func LastFailure(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, failureFile))
	return string(text)
}

// hasNetwork reports whether a node or a worker has used a directory. Both have a NetworkFile.
func hasNetwork(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, NetworkFile))
	return err == nil
}
