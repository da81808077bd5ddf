package bundle

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"
)

// ErrName is the error for a name that would leave the directory into which the bundle is unpacked.
var ErrName = errors.New("invalid file name")

// Bundle is a zip file in memory. A part that fails does not fail the bundle, because it is made for broken nodes.
type Bundle struct {
	content bytes.Buffer
	zip     *zip.Writer
	missing []string
}

// New returns an empty bundle.
func New() *Bundle {
	b := new(Bundle)
	b.zip = zip.NewWriter(&b.content)
	return b
}

// Add adds a file, which it redacts.
func (b *Bundle) Add(name string, content []byte) {
	if !isLocal(name) {
		b.NoteMissing(name, ErrName)
		return
	}
	file, err := b.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
	if err == nil {
		_, err = file.Write(Redact(name, content))
	}
	b.NoteMissing(name, err)
}

// Merge adds the files of another bundle.
func (b *Bundle) Merge(other []byte) error {
	archive, err := zip.NewReader(bytes.NewReader(other), int64(len(other)))
	if err != nil {
		return err
	}
	for _, file := range archive.File {
		if !isLocal(file.Name) || !file.Mode().IsRegular() {
			return fmt.Errorf("%w: %q", ErrName, file.Name)
		}
		if err := b.zip.Copy(file); err != nil {
			return err
		}
	}
	return nil
}

func isLocal(name string) bool { return fs.ValidPath(name) && !strings.ContainsAny(name, `\:`) }

// NoteMissing records why a part is missing. It does nothing if err is nil.
func (b *Bundle) NoteMissing(part string, err error) {
	if err != nil {
		b.missing = append(b.missing, fmt.Sprintf("%s is missing: %v", part, err))
	}
}

// Missing returns a sentence for each missing part.
func (b *Bundle) Missing() []string { return b.missing }

// Finish lists the missing parts in the file listName, if there are any, and returns the zip file.
func (b *Bundle) Finish(listName string) ([]byte, error) {
	if len(b.missing) > 0 {
		b.Add(listName, []byte(strings.Join(b.missing, "\n")+"\n"))
	}
	err := b.zip.Close()
	return b.content.Bytes(), err
}
