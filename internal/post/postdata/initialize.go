package postdata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// engineTries is the number of attempts to compute the same labels.
const engineTries = 10

// Run fills the files of the range and finds a VRF nonce (spec 02 §5.3–§5.5). Incomplete
// files are continued, and torn ends are written again. When ctx is cancelled, the run
// ends after the current batch with ErrCanceled, and the computed labels are on disk.
func (s *Session) Run(ctx context.Context) error {
	if !s.running.CompareAndSwap(false, true) {
		return fmt.Errorf("%w: already initializing", ErrLocked)
	}
	defer s.running.Store(false)
	folder, err := s.opts.Dir.open()
	if err != nil {
		return err
	}
	defer folder.close()
	s.folder = folder
	unlock, err := s.lock()
	if err != nil {
		return err
	}
	defer unlock()
	s.position.Store(0)
	from, to, err := s.opts.files(s.layout)
	if err != nil {
		return err
	}
	cost := s.opts.Params.Scrypt
	unsupported := cost.R != 1 || cost.P != 1 || !cost.Valid()
	if unsupported {
		return fmt.Errorf("%w: N %d, r %d, p %d; N must be a power of two, r = p = 1",
			ErrConfig, cost.N, cost.R, cost.P)
	}
	if s.shared {
		// Another run may have begun since Open.
		if err := s.save(); err != nil {
			return err
		}
	} else if err := s.folder.deleteLabels(s.keptLayout(), s.opts.Deletable, nil); err != nil {
		return err
	}
	return s.fill(ctx, from, to)
}

// fill fills the files from…to. If that range is the whole data, it also makes sure that there is a VRF nonce.
func (s *Session) fill(ctx context.Context, from, to uint64) error {
	before, err := s.folder.countLabels()
	if err != nil {
		return err
	}
	if err := s.checkSpace(from, to); err != nil {
		return err
	}
	for k := from; k <= to; k++ {
		if err := s.fillFile(ctx, k, k == to); err != nil {
			return fmt.Errorf("initialize %s: %w", FileName(k), err)
		}
	}
	if s.shared {
		if err := s.save(); err != nil { // the other runs may have found a nonce
			return err
		}
	}
	allFiles := from == 0 && to == s.layout.Files-1
	if s.meta.Nonce != nil || !allFiles {
		return nil
	}
	return s.findNonce(ctx, before > 0)
}

// findNonce is for data whose new labels had no nonce. It searches the labels of earlier runs if the options ask for
// that, and then beyond the end of the data.
func (s *Session) findNonce(ctx context.Context, resumed bool) error {
	hasUnsearchedLabels := resumed && s.meta.LastPosition == nil
	// LastPosition is set once the search has gone beyond the data. The nil bounds select all files.
	if s.opts.ReadForNonce && hasUnsearchedLabels {
		if err := s.folder.searchNonce(ctx, &s.meta, nil, nil, s.save); !errors.Is(err, ErrNonceNotFound) {
			return err
		}
	}
	return s.searchBeyond(ctx)
}

// checkSpace fails with ErrDiskFull if the labels do not fit on the disk, before days of work.
func (s *Session) checkSpace(from, to uint64) error {
	files, err := s.folder.list()
	if err != nil {
		return err
	}
	var need, have uint64
	for k := from; k <= to; k++ {
		need += s.layout.InFile(k) * post.LabelSize
	}
	for _, f := range files {
		if f.number >= from && f.number <= to {
			have += min(f.size, s.layout.InFile(f.number)*post.LabelSize)
		}
	}
	if free, ok := s.folder.freeSpace(); ok && need-have > free {
		return fmt.Errorf("%w: %d bytes to write, %d free", ErrDiskFull, need-have, free)
	}
	return nil
}

// fillFile writes the missing labels of one file.
func (s *Session) fillFile(ctx context.Context, k uint64, isLastOfRun bool) (err error) {
	f, err := s.folder.openLabels(FileName(k))
	if err != nil {
		return diskError(err)
	}
	defer func() {
		defer s.folder.watchCall()()
		if closeErr := hostos.Release(f); closeErr != nil {
			err = errors.Join(err, diskError(closeErr))
		}
	}()
	if s.shared {
		if err := hostos.Lock(f); err != nil {
			return lockError("the ranges of two runs overlap", err)
		}
	}
	have, err := s.resume(ctx, f, k, isLastOfRun)
	if err != nil {
		return err
	}
	total := s.layout.InFile(k)
	if have >= total {
		s.reportProgress(s.layout.FirstOf(k) + total)
		return nil
	}
	if s.opts.Engine == nil {
		return ErrNoProvider
	}
	if _, err := f.Seek(int64(have*post.LabelSize), 0); err != nil {
		return err
	}
	w := newWriter(f, s.folder.path, min(s.opts.BatchSize, total-have)*post.LabelSize, maxUnsynced)
	// Also after an error, so that complete labels are stored.
	defer func() { err = errors.Join(w.close(), err) }()
	return s.appendLabels(ctx, w, s.layout.FirstOf(k), have, total)
}

// resume returns the position from which a run writes file k. What a crash has damaged is overwritten, also a part of a
// label, so no file becomes shorter.
func (s *Session) resume(ctx context.Context, f *os.File, k uint64, isLastOfRun bool) (have uint64, err error) {
	info, err := s.folder.stat(FileName(k))
	if err != nil {
		return 0, err
	}
	size := uint64(info.Size())
	total := s.layout.InFile(k)
	labels := min(size/post.LabelSize, total)
	if have, err = s.countIntactLabels(ctx, f, k, labels, isLastOfRun); err != nil {
		return 0, err
	}
	defer s.folder.watchCall()()
	if have == total {
		return have, nil
	}
	s.folder.forgetSlowRanges(FileName(k))
	return have, checkNoHardLinks(f)
}

// appendLabels writes the labels have…total-1 of a file whose first is base.
func (s *Session) appendLabels(ctx context.Context, w *writer, base, have, total uint64) error {
	difficulty, err := post.VRFDifficulty(s.layout.Labels)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrConfig, err)
	}
	for have < total {
		if s.opts.Yield != nil {
			s.opts.Yield(ctx)
		}
		if ctx.Err() != nil {
			return canceled(ctx)
		}
		out := w.buffer(min(s.opts.BatchSize, total-have) * post.LabelSize)
		if out == nil {
			return nil // closing the writer returns why
		}
		if err := s.computeBatch(ctx, base+have, out, difficulty); err != nil {
			return err
		}
		w.full <- out
		have += uint64(len(out)) / post.LabelSize
		s.reportProgress(base + have)
	}
	return nil
}

func (s *Session) reportProgress(position uint64) {
	s.position.Store(position)
	if s.opts.Progress != nil {
		s.opts.Progress(position)
	}
}

// computeBatch computes labels, checks the last one and stores a better nonce.
func (s *Session) computeBatch(ctx context.Context, start uint64, out []byte, difficulty [32]byte) error {
	found, err := s.compute(ctx, start, out, difficulty)
	if err != nil {
		return err
	}
	last := start + uint64(len(out))/post.LabelSize - 1
	expected, err := s.referenceLabel(last)
	if err != nil {
		return err
	}
	if got := [post.LabelSize]byte(out[len(out)-post.LabelSize:]); got != expected.Short() {
		return fmt.Errorf("%w: label %d of commitment %x is %x, but the provider returned %x",
			ErrReferenceLabel, last, s.commitment, expected.Short(), got)
	}
	// After a find, Limit is the smallest label of the batch.
	if !found.Found || !isBetterNonce(found.Limit[:post.LabelSize], s.meta.NonceValue) {
		return nil
	}
	nonce := found.Nonce
	s.meta.Nonce = &nonce
	s.meta.NonceValue = found.Limit[:post.LabelSize]
	return s.save()
}

// isBetterNonce compares only the first 16 bytes; of equal ones the earlier is kept (spec
// 02 §2.3).
func isBetterNonce(candidate, best []byte) bool {
	return best == nil || string(candidate) < string(best)
}

// compute calls the engine and retries if it fails, because devices may fail temporarily.
func (s *Session) compute(
	ctx context.Context, start uint64, out []byte, difficulty [32]byte,
) (post.NonceSearch, error) {
	job := post.LabelJob{Commitment: s.commitment, N: s.opts.Params.Scrypt.N, Start: start, Difficulty: &difficulty}
	for try := 0; ; try++ {
		found, err := s.opts.Engine.Labels(job, out)
		retryIsUseless := errors.Is(err, post.ErrScryptParams) || try == engineTries
		if err == nil || retryIsUseless {
			return found, err
		}
		if actor.Sleep(ctx, cmp.Or(s.opts.RetryDelay, time.Second)) != nil {
			return found, fmt.Errorf("%w: %w", ErrCanceled, err)
		}
	}
}
