package postdata

import (
	"errors"
	"io"
	"math/rand/v2"

	"github.com/smeshery/smeshery/pkg/post"
)

// Probe reads a random sector of a file from the device. The kernel's cache still answers for a disk that has died.
func Probe(dir Dir, name string) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	file, err := f.open(name)
	if err != nil {
		return err
	}
	defer f.closeFile(file)
	defer f.call()()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	const sector = SectorLabels * post.LabelSize
	_, err = uncached(file).ReadAt(make([]byte, sector), rand.Int64N(max(1, info.Size()/sector))*sector)
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
