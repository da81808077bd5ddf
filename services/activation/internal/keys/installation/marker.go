package installation

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// File is the name of the marker file in a directory of keys.
const File = "installation.json"

// marker is what a directory of keys retains of its database.
type marker struct {
	Database  uuid.UUID `json:"database"`
	Directory uuid.UUID `json:"directory"`
	// AuditRows is the number of the newest one.
	AuditRows int64 `json:"audit_rows"`
	// CheckedAt is by the database's clock.
	CheckedAt time.Time `json:"checked_at"`
}

// readMarker returns nil where there is none. file is the file that it found.
func readMarker(dir string) (n *marker, file string, err error) {
	path := filepath.Join(dir, File)
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, "", nil
	}
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w; `chown` it to the user that runs the node", err)
	}
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return nil, "", err
	}
	raw, err := io.ReadAll(f)
	if err != nil {
		return nil, "", err
	}
	n = new(marker)
	if err := json.Unmarshal(raw, n); err != nil {
		return nil, "", &MismatchError{Reason: fmt.Sprintf("%s is damaged: %v", path, err), since: info.ModTime()}
	}
	place, err := placeOf(int(f.Fd()), "")
	return n, n.file(place), err
}

// write replaces the marker file. announce has the database know the file before it is in place.
func (n *marker) write(dir string, announce func(file string) error) error {
	raw, err := json.MarshalIndent(n, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.ReplaceAfter(filepath.Join(dir, File), append(raw, '\n'), 0o600, func(temporary string) error {
		place, err := placeOf(workingDir, temporary)
		if err != nil {
			return err
		}
		return announce(n.file(place))
	})
}

// file identifies the file of a marker file, also where inodes are used again and have no birth time.
func (n *marker) file(place string) string {
	return fmt.Sprintf("written %s, %s", n.CheckedAt.UTC().Format(time.RFC3339Nano), place)
}

// location is where a directory is. A copy has another one.
type location struct {
	// machine is empty where it has no name, as in most containers.
	machine string
	// place has the directory's inode and, where the filesystem keeps it, birth time.
	place string
	// writable is false of directories that can hold no marker file, such as mounted secrets.
	writable bool
}

// locate fails with fs.ErrNotExist where there is no directory.
func locate(dir string) (location, error) {
	place, err := placeOf(workingDir, dir)
	if err != nil {
		return location{}, err
	}
	l := location{place: place, writable: mayWrite(dir)}
	if id, err := os.ReadFile("/etc/machine-id"); err == nil {
		l.machine = strings.TrimSpace(string(id))
	}
	return l, nil
}

// born stands before the birth time in a place.
const born = ", made "

// samePlace ignores a birth time that only one of them has: newer kernels know it of more
// file systems.
func samePlace(a, b string) bool {
	inodeA, bornA, _ := strings.Cut(a, born)
	inodeB, bornB, _ := strings.Cut(b, born)
	return inodeA == inodeB && (bornA == bornB || bornA == "" || bornB == "")
}

// differs names what differs from where the directory was; empty if nothing does.
func (l location) differs(was location) string {
	switch {
	case l.machine != "" && was.machine != "" && l.machine != was.machine:
		return fmt.Sprintf("it was on machine %s and is on %s", was.machine, l.machine)
	case !samePlace(l.place, was.place):
		return fmt.Sprintf("it was %s and is %s", was.place, l.place)
	}
	return ""
}
