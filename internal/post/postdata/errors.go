package postdata

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// Errors about a directory, a configuration or the disk.
var (
	ErrConfig          = errors.New("postdata: invalid option")
	ErrRange           = errors.New("postdata: invalid file range")
	ErrMetadataMissing = errors.New("postdata: metadata file is missing")
	// ErrRefused is about a path: a link, a file of another user, or one outside of the allowed
	// directories. The text describes what to do.
	ErrRefused        = errors.New("postdata: refused")
	ErrLocked         = errors.New("postdata: a proof, an initialization or another command is using the data")
	ErrNoProvider     = errors.New("postdata: no provider specified")
	ErrReferenceLabel = errors.New("postdata: reference label mismatch")
	ErrNonceNotFound  = errors.New("postdata: nonce not found")
	ErrDiskFull       = errclass.New(errclass.NoSpace, "postdata: disk has run out of space, inodes or quota")
	ErrUnconfirmed    = errors.New("postdata: the deletion of these labels is not confirmed")
	ErrCanceled       = errors.New("postdata: canceled")
	// ErrInvalidProof is about labels on disk: proofs are verified before they are returned.
	ErrInvalidProof = errclass.New(errclass.LabelsWrong,
		"postdata: the proof does not verify: labels on disk are wrong, or were computed with a different scrypt cost")
	ErrNoProof = errors.New("postdata: no nonce yields a proof for the challenge")
)

// MismatchError reports that a directory was created with another value of a parameter
// (spec 02 §5.2).
type MismatchError struct {
	Param    string // field name in the metadata file
	Have     string // in the directory
	Expected string // in the options
}

func (e *MismatchError) Error() string {
	return fmt.Sprintf("postdata: %s of the directory is %s, not %s", e.Param, e.Have, e.Expected)
}

// AlteredError reports that a label file does not match the metadata.
type AlteredError struct {
	File   string
	Offset uint64 // of the first wrong byte, or the file's size
	Reason string
	// Missing is true if Check found the end of the file instead of a label.
	Missing bool
	// WholeFile is true if Reason describes the file, as in "is missing", and not a place in it.
	WholeFile bool
}

func (e *AlteredError) Error() string {
	if e.WholeFile {
		return fmt.Sprintf("postdata: %s %s", e.File, e.Reason)
	}
	return fmt.Sprintf("postdata: %s is altered at byte %d: %s", e.File, e.Offset, e.Reason)
}

// ErrorClass implements errclass.Classified.
func (e *AlteredError) ErrorClass() errclass.Class {
	if e.Missing || e.WholeFile {
		return errclass.LabelsMissing
	}
	return errclass.LabelsWrong
}

// diskError wraps an error of a full disk in ErrDiskFull.
func diskError(err error) error {
	if hostos.Full(err) {
		return fmt.Errorf("%w: %w", ErrDiskFull, err)
	}
	return err
}
