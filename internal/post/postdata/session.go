package postdata

import (
	"fmt"
	"sync/atomic"

	"github.com/smeshery/smeshery/pkg/post"
)

// Session initializes one directory. Run may be called again after it has failed.
type Session struct {
	opts       Options
	commitment [32]byte
	layout     post.Layout
	meta       post.Metadata
	running    atomic.Bool
	position   atomic.Uint64
	labeler    *post.Labeler // for reference labels, made when needed
	folder     *folder       // during Open and Run
	shared     bool          // other runs may use the folder
	growing    bool          // meta is stored in resizeFile
}

// Open checks the options and the directory against each other and writes the metadata
// (spec 02 §5.2). It fails with ErrConfig, ErrMetadataMissing,
// a *MismatchError, ErrUnconfirmed or ErrLocked, and then writes nothing.
func Open(opts Options) (*Session, error) {
	s, err := newSession(opts)
	if err != nil {
		return nil, err
	}
	if s.folder, err = opts.Dir.openOrCreate(); err != nil {
		return nil, fmt.Errorf("open data directory: %w", diskError(err))
	}
	defer s.folder.close()
	unlock, err := s.lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	labels, err := s.folder.countLabels()
	if err != nil {
		return nil, err
	}
	if labels > 0 {
		if err := s.adopt(); err != nil {
			return nil, err
		}
	}
	if _, err := s.folder.listIfDeletionConfirmed(s.keptLayout(), opts.Deletable); err != nil {
		return nil, err
	}
	return s, s.save()
}

// keptLayout returns the labels that a run does not delete. The labels of an unfinished Grow stay, unless a deletion is
// confirmed.
func (s *Session) keptLayout() post.Layout {
	if s.opts.Deletable == 0 {
		return s.folder.largestAllowedLayout(s.layout)
	}
	return s.layout
}

func newSession(opts Options) (*Session, error) {
	layout, err := opts.layout()
	return &Session{
		opts: opts, layout: layout, commitment: post.Commitment(opts.NodeID, opts.CommitmentATX),
		meta: post.Metadata{
			NodeID: opts.NodeID, CommitmentATX: opts.CommitmentATX, LabelsPerUnit: opts.Params.LabelsPerUnit,
			NumUnits: opts.NumUnits, MaxFileSize: opts.MaxFileSize,
		},
	}, err
}

// adopt compares the options with the metadata of existing labels and keeps its
// nonce. Metadata without labels is ignored.
func (s *Session) adopt() error {
	old, err := s.folder.metadata()
	if err != nil {
		return err
	}
	if err := mismatch(old, &s.meta); err != nil {
		return err
	}
	s.meta.Nonce = old.Nonce
	s.meta.NonceValue = old.NonceValue
	s.meta.LastPosition = old.LastPosition
	if old.Nonce == nil || old.NonceValue != nil {
		return nil
	}
	label, err := s.referenceLabel(*old.Nonce)
	if err != nil {
		return err
	}
	s.meta.NonceValue = label[:post.LabelSize]
	return nil
}

// mismatch compares in the same order as other tools.
func mismatch(have, want *post.Metadata) error {
	for _, p := range []struct {
		name       string
		same       bool
		have, want any
	}{
		{"NodeId", have.NodeID == want.NodeID, have.NodeID, want.NodeID},
		{"CommitmentAtxId", have.CommitmentATX == want.CommitmentATX, have.CommitmentATX, want.CommitmentATX},
		{"LabelsPerUnit", have.LabelsPerUnit == want.LabelsPerUnit, have.LabelsPerUnit, want.LabelsPerUnit},
		{"MaxFileSize", have.MaxFileSize == want.MaxFileSize, have.MaxFileSize, want.MaxFileSize},
		{"NumUnits", want.NumUnits <= have.NumUnits, have.NumUnits, want.NumUnits},
	} {
		if !p.same {
			return &MismatchError{Param: p.name, Have: fmt.Sprintf("%v", p.have), Expected: fmt.Sprintf("%v", p.want)}
		}
	}
	return nil
}

// referenceLabel computes a label without the engine.
func (s *Session) referenceLabel(index uint64) (post.FullLabel, error) {
	if s.labeler == nil {
		labeler, err := post.NewLabeler(s.opts.Params.Scrypt)
		if err != nil {
			return post.FullLabel{}, err
		}
		s.labeler = labeler
	}
	return s.labeler.Label(post.Place{Commitment: s.commitment, Index: index}), nil
}

// Span returns the index of the run's first label, and that after its last.
func (s *Session) Span() (first, end uint64) {
	from, to, _ := s.opts.files(s.layout) // Run reports an invalid range
	return s.layout.FirstOf(from), s.layout.FirstOf(to) + s.layout.InFile(to)
}

// Metadata returns the content of the metadata file. It must not be called during Run.
func (s *Session) Metadata() post.Metadata { return s.meta }

// Layout returns how the labels are distributed over files.
func (s *Session) Layout() post.Layout { return s.layout }
