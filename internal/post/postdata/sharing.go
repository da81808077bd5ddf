package postdata

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/post"
)

// lock locks the session's directory. Runs on parts of the files share it, one for each device, unless
// they would delete labels or change what the metadata describes.
func (s *Session) lock() (unlock func(), err error) {
	s.shared = s.mayShare()
	if s.shared {
		return s.folder.lockShared()
	}
	return s.folder.lock()
}

func (s *Session) mayShare() bool {
	fillsPart := s.opts.FromFile > 0 || s.opts.ToFile != nil
	if !fillsPart || s.folder.checkNoSurplus(s.layout) != nil {
		return false
	}
	stored, err := s.folder.metadata()
	if err != nil {
		return errors.Is(err, ErrMetadataMissing)
	}
	return sameData(stored, &s.meta) == nil
}

// save stores the metadata. In a shared directory it keeps the best nonce of all runs, and fails with a
// *MismatchError if another run has begun other data.
func (s *Session) save() error {
	if s.growing {
		return s.folder.saveResizeMetadata(&s.meta)
	}
	if !s.shared {
		return s.folder.saveMetadata(&s.meta)
	}
	unlock, err := s.folder.lockMetadata()
	if err != nil {
		return err
	}
	defer unlock()
	stored, err := s.folder.metadata()
	if errors.Is(err, ErrMetadataMissing) {
		return s.folder.saveMetadata(&s.meta)
	}
	if err != nil {
		return err
	}
	if err := sameData(stored, &s.meta); err != nil {
		return err
	}
	if hasBetterNonce(stored, &s.meta) {
		s.meta.Nonce = stored.Nonce
		s.meta.NonceValue = stored.NonceValue
	}
	return s.folder.saveMetadata(&s.meta)
}

func hasBetterNonce(m, than *post.Metadata) bool {
	if m.Nonce == nil {
		return false
	}
	if than.Nonce == nil {
		return true
	}
	return m.NonceValue != nil && isBetterNonce(m.NonceValue, than.NonceValue)
}

// sameData fails with a *MismatchError unless both describe the same labels in the same files.
func sameData(have, want *post.Metadata) error {
	if err := mismatch(have, want); err != nil || have.NumUnits == want.NumUnits {
		return err
	}
	return &MismatchError{Param: "NumUnits", Have: fmt.Sprint(have.NumUnits), Expected: fmt.Sprint(want.NumUnits)}
}
