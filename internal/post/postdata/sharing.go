package postdata

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/post"
)

// lock locks the session's directory. Runs on parts of the files share it, one for each device, unless
// they would delete labels or change what the metadata describes.
func (s *Session) lock() (unlock func(), err error) {
	stored, err := s.folder.metadata()
	s.shared = (s.opts.FromFile > 0 || s.opts.ToFile != nil) && s.folder.surplus(s.layout) == nil &&
		(errors.Is(err, ErrMetadataMissing) || err == nil && sameData(stored, &s.meta) == nil)
	if s.shared {
		return s.folder.share()
	}
	return s.folder.lock()
}

// save stores the metadata. In a shared directory it retains the best nonce of all runs, and fails with a
// *MismatchError if another run has begun other data.
func (s *Session) save() error {
	if s.growing {
		return s.folder.saveLarger(&s.meta)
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
	if err == nil {
		err = sameData(stored, &s.meta)
	}
	if err != nil {
		return err
	}
	if stored.Nonce != nil && (s.meta.Nonce == nil ||
		stored.NonceValue != nil && better(stored.NonceValue, s.meta.NonceValue)) {
		s.meta.Nonce = stored.Nonce
		s.meta.NonceValue = stored.NonceValue
	}
	return s.folder.saveMetadata(&s.meta)
}

// sameData fails with a *MismatchError unless both describe the same labels in the same files.
func sameData(have, want *post.Metadata) error {
	if err := mismatch(have, want); err != nil || have.NumUnits == want.NumUnits {
		return err
	}
	return &MismatchError{Param: "NumUnits", Have: fmt.Sprint(have.NumUnits), Expected: fmt.Sprint(want.NumUnits)}
}
