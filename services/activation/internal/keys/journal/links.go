package journal

import (
	"bytes"
	"encoding/json"
	"io"
	"os"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// placeOfFile returns the place of a file in the journal's directory. A copy that was made with hard links has the same
// file, but never the same directory.
func (j *Journal) placeOfFile(f *os.File) (string, error) {
	file, err := placeOf(f)
	if err != nil || file == "" {
		return "", err
	}
	dir, err := Place(j.dir)
	return file + ", in " + dir, err
}

// openIfLinked opens the file for writing if it is the original, and a hard link will keep it after its replacement.
// Otherwise it returns nil, also for a file that cannot be written, since that one needs its replacement most.
func (j *Journal) openIfLinked() *os.File {
	info, err := os.Stat(j.path())
	if err != nil || !j.inPlace {
		return nil
	}
	if inode, _ := hostos.InodeOf(info); inode.Links <= 1 {
		return nil
	}
	f, _ := os.OpenFile(j.path(), os.O_RDWR, 0)
	return f
}

// erasePlace turns a file that was replaced into an ordinary backup. It receives no more records, so it must not be in
// place when it is linked or moved back.
func erasePlace(f *os.File) error {
	start, err := io.ReadAll(io.LimitReader(f, maxHeaderSize))
	if err != nil {
		return err
	}
	h, frames, err := cutHeader(start)
	if err != nil || h.Place == "" {
		return err
	}
	h.Place = ""
	shorter, err := json.Marshal(h)
	if err != nil {
		return err
	}
	padded := bytes.Repeat([]byte(" "), len(start)-len(frames)-frameStart) // the frames stay where they are
	copy(padded, shorter)
	if _, err := f.WriteAt(appendFrame(nil, padded), 0); err != nil {
		return err
	}
	return f.Sync()
}
