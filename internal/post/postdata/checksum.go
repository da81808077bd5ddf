package postdata

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io"

	"github.com/zeebo/blake3"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// checksumSize is in bytes.
const checksumSize = 16

// Range is some consecutive bytes of an identity's labels, whatever files they are in.
type Range struct {
	Offset, Length uint64
	Checksum       []byte
}

// Checksums is the result of a full read, as contract.Checksums describes it.
type Checksums struct {
	Ranges []Range
	Files  []uint64
}

// ChecksumConfig configures a full read. All fields are required.
type ChecksumConfig struct {
	// Challenge is the key of the checksums.
	Challenge [32]byte
	// Suspects has the indices of labels that were reported as wrong. Sum ignores them.
	Suspects []uint64
	Scrypt   post.Scrypt
	// Yield is as in CopyConfig.
	Yield func(ctx context.Context)
	// Progress gets the number of bytes of each read.
	Progress func(bytes uint64)
	// Listed gets the range of each file before any is read. Sum does not need it, because it is given its ranges.
	Listed func([]Range)
}

// DamageError means that the file with a label has wrong or unreadable labels.
type DamageError struct {
	Index uint64
	Cause error
}

func (e *DamageError) Error() string { return e.Cause.Error() }

func (e *DamageError) Unwrap() error { return e.Cause }

// partReader reads files of a directory from its disk, part by part.
type partReader struct {
	folder *folder
	yield  func(context.Context)
	buffer []byte
}

// read writes some bytes of a file to a hash.
func (r *partReader) read(ctx context.Context, name string, offset, length uint64, to io.Writer) error {
	if size := min(length, maxUnsynced); uint64(len(r.buffer)) < size {
		r.buffer = make([]byte, size)
	}
	for end := offset + length; offset < end; offset += maxUnsynced {
		r.yield(ctx)
		if ctx.Err() != nil {
			return canceled(ctx)
		}
		part := r.buffer[:min(end-offset, maxUnsynced)]
		if err := r.folder.readPart(name, offset, part); err != nil {
			return err
		}
		_, _ = to.Write(part) // a hash never fails
	}
	return nil
}

// summer computes the checksums of one directory.
type summer struct {
	partReader
	cfg        *ChecksumConfig
	commitment [32]byte
	// fileSize is the size of a full label file, and nameOf names a label file by its number.
	fileSize uint64
	nameOf   func(uint64) string
	hash     *blake3.Hasher
}

func newSummer(
	f *folder, m *post.Metadata, layout post.Layout, nameOf func(uint64) string, cfg *ChecksumConfig,
) *summer {
	hash, _ := blake3.NewKeyed(cfg.Challenge[:]) // it fails only for a key of another length
	return &summer{
		partReader: partReader{folder: f, yield: cfg.Yield},
		commitment: post.Commitment(m.NodeID, m.CommitmentATX),
		cfg:        cfg, fileSize: layout.LabelsPerFile * post.LabelSize, nameOf: nameOf, hash: hash,
	}
}

// Write implements io.Writer.
func (s *summer) Write(part []byte) (int, error) {
	s.cfg.Progress(uint64(len(part)))
	return s.hash.Write(part)
}

// sum reads a range, and returns it with its checksum.
func (s *summer) sum(ctx context.Context, offset, length uint64) (Range, error) {
	s.hash.Reset()
	for at, end := offset, offset+length; at < end; {
		inFile := min(end-at, s.fileSize-at%s.fileSize)
		err := s.read(ctx, s.nameOf(at/s.fileSize), at%s.fileSize, inFile, s)
		if errors.Is(err, ErrBadSectors) {
			err = &DamageError{Index: at / post.LabelSize, Cause: err}
		}
		if err != nil {
			return Range{}, err
		}
		at += inFile
	}
	return Range{Offset: offset, Length: length, Checksum: s.hash.Sum(nil)[:checksumSize]}, nil
}

// checkIfSuspect returns a DamageError if a file has a suspect label that is really wrong.
func (s *summer) checkIfSuspect(ctx context.Context, file labelFile) error {
	first := file.number * s.fileSize / post.LabelSize
	labels := file.size / post.LabelSize
	var positions []uint64
	for _, index := range s.cfg.Suspects {
		if index >= first && index-first < labels {
			positions = append(positions, index-first)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	labeler, err := post.NewLabeler(s.cfg.Scrypt)
	if err != nil {
		return err
	}
	check := fileCheck{name: file.name, first: first, commitment: s.commitment, labeler: labeler, yield: s.yield}
	err = check.run(ctx, s.folder, positions)
	if altered, wrong := errors.AsType[*AlteredError](err); wrong {
		return &DamageError{Index: first + altered.Offset/post.LabelSize, Cause: err}
	}
	return err
}

// ErrBeyondData means that a requested range is not in order, or ends after the last label.
var ErrBeyondData = errors.New("postdata: the range is not within the data")

// Sum reads all labels of complete data from its disk, and returns the checksums of some ranges. These must be in
// ascending order. It opens each file anew. The error is a DamageError if labels are unreadable.
func Sum(ctx context.Context, dir Dir, ranges []Range, cfg ChecksumConfig) (sums Checksums, _ error) {
	f, err := dir.open()
	if err != nil {
		return sums, err
	}
	defer f.close()
	meta, layout, err := f.metadataAndLayout()
	if err != nil {
		return sums, err
	}
	files, err := f.list()
	if err != nil {
		return sums, err
	}
	sums.Files = identify(files)

	reader := newSummer(f, meta, layout, FileName, &cfg)
	sums.Ranges, err = reader.sumAll(ctx, ranges, layout.Labels*post.LabelSize)
	return sums, err
}

// sumAll returns ranges with their checksums. It also reads the labels between them, up to a size.
func (s *summer) sumAll(ctx context.Context, ranges []Range, size uint64) (summed []Range, _ error) {
	var at uint64
	for _, r := range ranges {
		if r.Offset < at || r.Offset > size || r.Length > size-r.Offset {
			return nil, fmt.Errorf("%w: %d bytes from %d on", ErrBeyondData, r.Length, r.Offset)
		}
		if _, err := s.sum(ctx, at, r.Offset-at); err != nil {
			return nil, err
		}
		withChecksum, err := s.sum(ctx, r.Offset, r.Length)
		if err != nil {
			return nil, err
		}
		summed = append(summed, withChecksum)
		at = r.Offset + r.Length
	}
	_, err := s.sum(ctx, at, size-at)
	return summed, err
}

// identify returns two numbers for each file. The first is made of its device and its inode, which a bind mount and a
// hard link have in common. The second is its origin, which is also the same through an overlay or a network.
func identify(files []labelFile) (numbers []uint64) {
	for _, file := range files {
		if inode, ok := hostos.InodeOf(file.info); ok {
			hash := fnv.New64a()
			fmt.Fprint(hash, hostos.Machine(), " ", inode.Device, inode.Number)
			numbers = append(numbers, hash.Sum64())
		}
		if origin := hostos.Origin(file.info); origin != 0 {
			numbers = append(numbers, origin)
		}
	}
	return numbers
}
