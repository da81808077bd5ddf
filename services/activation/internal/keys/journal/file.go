package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// position is the end of the last frame that was read or written.
type position struct {
	place  string
	offset int64
	// last are the bytes before offset. A file that was set back and has grown again has others.
	last []byte
}

// lastSize covers the marks of at least one record.
const lastSize = 1024

func (p *position) advance(b []byte) {
	p.offset += int64(len(b))
	p.last = append(p.last, b[max(0, len(b)-lastSize):]...)
	p.last = p.last[max(0, len(p.last)-lastSize):]
}

// needsNewFile reports whether the file is to be replaced. A record has less than 1 KiB, so at least three quarters of
// a needsNewFile file are outdated.
func (p *position) needsNewFile(records int) bool {
	return p.offset == 0 || p.offset > 1<<20+int64(records)<<12
}

func (j *Journal) path() string { return filepath.Join(j.dir, File) }

// maxHeaderSize is far more than the size of any header.
const maxHeaderSize = 64 << 10

// CheckVersion returns ErrVersion if Update would refuse the header of the file. It takes no lock, and writes nothing.
// It leaves a file that is missing or unreadable to Update.
func (j *Journal) CheckVersion() error {
	var start []byte
	if f, err := os.Open(j.path()); err == nil {
		defer f.Close()
		start, _ = io.ReadAll(io.LimitReader(f, maxHeaderSize))
	}
	if _, _, err := cutHeader(start); err != nil {
		return fmt.Errorf("%s: %w", j.path(), err)
	}
	return nil
}

// catchUp reads what other processes have appended, or the whole file if it is not the one that was read last.
func (j *Journal) catchUp() error {
	f, err := os.Open(j.path())
	if errors.Is(err, fs.ErrNotExist) {
		j.header = header{}
		j.inPlace = false
		j.read = position{}
		return j.removeAnchorsExcept("")
	} else if err != nil {
		return err
	}
	defer f.Close()
	anchor, err := anchorOf(f)
	if err != nil {
		return err
	}
	place, err := j.placeOfFile(f, anchor)
	if err != nil {
		return err
	}
	// The last bytes that were read are read again. If they are unchanged, the file has only grown since.
	if j.read.offset > 0 && place == j.read.place {
		b, err := readFrom(f, j.read.offset-int64(len(j.read.last)))
		if err != nil {
			return err
		}
		if added, ok := bytes.CutPrefix(b, j.read.last); ok && !hasFrameAfterDamage(added) {
			return j.readFrames(j.known, added)
		}
	}
	// The process that has replaced the file may have crashed right afterwards.
	if err := j.removeAnchorsExcept(anchor); err != nil {
		return err
	}
	return j.reload(f, place)
}

func readFrom(f *os.File, offset int64) ([]byte, error) {
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, err
	}
	return io.ReadAll(f)
}

func (j *Journal) readFrames(into records, b []byte) error {
	if len(b) > 0 {
		j.revision++
	}
	rest, err := into.readFrames(b)
	j.read.advance(b)
	if err != nil || len(rest) > 0 {
		j.read = position{} // a frame behind an incomplete one would never be read
	}
	return err
}

// reload reads the whole file, and decides whether it is in place.
func (j *Journal) reload(f *os.File, place string) error {
	j.inPlace = false
	j.read = position{}
	b, err := readFrom(f, 0)
	if err != nil {
		return err
	}
	var frames []byte
	j.header, frames, err = cutHeader(b)
	if err != nil {
		return err
	}
	if j.header.Version == 0 {
		return nil // the header is damaged, so the file counts as lost
	}
	j.read = position{place: place}
	j.read.advance(b[:len(b)-len(frames)])
	found := records{}
	if err := j.readFrames(found, frames); err != nil {
		return err
	}
	isOriginal := place != "" && place == j.header.Place
	j.inPlace = isOriginal && !hasFrameAfterDamage(frames)
	// Keep what this process has read before. A file that lacks any of it was set back.
	for id, r := range j.known {
		onDisk := found[id]
		if onDisk != nil {
			r.Merge(onDisk)
		}
		if onDisk == nil || *r != *onDisk {
			j.inPlace = false
			j.read = position{}
		}
		found[id] = r
	}
	j.known = found
	return nil
}

func (j *Journal) append(changed records) error {
	f, err := os.OpenFile(j.path(), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	frame := changed.appendTo(nil)
	if _, err = f.Write(frame); err == nil {
		err = f.Sync()
	}
	j.read.advance(frame)
	return errors.Join(err, f.Close())
}

// replace writes all records to a new file.
func (j *Journal) replace(h header, inPlace bool) error {
	var at position
	h.Version = formatVersion
	h.Place = ""
	var anchor string
	err := atomicfile.ReplaceWith(j.path(), 0o600, func(f *os.File) (content []byte, err error) {
		if anchor, err = j.createAnchor(f); err != nil {
			return nil, err
		}
		if at.place, err = j.placeOfFile(f, anchor); err != nil {
			return nil, err
		}
		if inPlace {
			h.Place = at.place
		}
		first, err := json.Marshal(h)
		content = j.known.appendTo(appendFrame(nil, first))
		at.advance(content)
		return content, err
	})
	if err != nil {
		return err
	}
	j.header = h
	j.inPlace = inPlace
	j.read = at
	return j.removeAnchorsExcept(anchor)
}
