package postdata

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"time"

	"github.com/zeebo/blake3"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// provingFile has the work of an unfinished proof, or the last proof. Other tools ignore it.
// The first line is the BLAKE3 hash of the rest, which is JSON: a wrong solution would be
// noticed only after hours.
const provingFile = "postdata_proving.json"

const (
	defaultSaveEvery = 30 * time.Second
	// saveAtEnd is the least work that is saved when Prove returns.
	saveAtEnd = time.Second
)

// provingTask is what a proof depends on. Work for another task is ignored.
type provingTask struct {
	NodeID        wire.NodeID
	CommitmentATX wire.ATXID
	Challenge     wire.Hash32
	PowDifficulty wire.Hash32 // scaled
	NumUnits      uint32
	LabelsPerUnit uint64
	MaxFileSize   uint64
	K1, K2        uint32
}

// provingWork is what Prove has found for a task.
type provingWork struct {
	Task       provingTask
	Pows       map[uint32]uint64 // solutions by nonce group
	Start, End uint32            // nonces of the current pass
	Scanned    []uint64          // bytes in the pass, from the start of each file; nil before its reading
	// Good has the good labels within Scanned by nonce.
	Good  map[uint32][]uint64 `json:",omitempty"`
	Proof *post.Proof         `json:",omitempty"`
}

func (w *provingWork) pass() Pass {
	p := Pass{Start: w.Start, End: w.End}
	for group := range w.Pows {
		if group >= post.NonceGroup(w.Start) && group < post.NonceGroup(w.End) {
			p.Solved++
		}
	}
	for _, size := range w.Scanned {
		p.Scanned += size
	}
	return p
}

func (w *provingWork) encode() ([]byte, error) {
	raw, err := json.Marshal(w)
	if err != nil {
		return nil, err
	}
	sum := blake3.Sum256(raw)
	return append(append(hex.AppendEncode(nil, sum[:]), '\n'), raw...), nil
}

// parseWork returns nil if the content is damaged.
func parseWork(content []byte) *provingWork {
	first, raw, _ := bytes.Cut(content, []byte("\n"))
	sum := blake3.Sum256(raw)
	w := new(provingWork)
	damaged := string(first) != hex.EncodeToString(sum[:]) || json.Unmarshal(raw, w) != nil
	if damaged || !w.valid() {
		return nil
	}
	return w
}

// valid reports whether saved work is consistent, so that a pass can resume it.
func (w *provingWork) valid() bool {
	for nonce := range w.Good {
		if nonce < w.Start || nonce >= w.End {
			return false
		}
	}
	wholeGroups := w.Start%post.NoncesPerGroup == 0 && w.End%post.NoncesPerGroup == 0
	inRange := w.Start <= w.End && w.End <= post.NumNonces
	validNonces := wholeGroups && inRange
	if !validNonces || w.Pows == nil {
		return false
	}
	if w.Scanned == nil {
		return true
	}
	// The reading has begun, which needs the k2pow of all groups.
	return w.Start < w.End && w.pass().Solved == post.NonceGroup(w.End-w.Start)
}

// load loads the work for the prover's task, or begins.
func (p *prover) load(f *folder) {
	p.saved = time.Now()
	task := provingTask{
		NodeID: p.meta.NodeID, CommitmentATX: p.meta.CommitmentATX, Challenge: p.challenge,
		PowDifficulty: p.powDifficulty,
		NumUnits:      p.meta.NumUnits, LabelsPerUnit: p.meta.LabelsPerUnit, MaxFileSize: p.meta.MaxFileSize,
		K1: p.cfg.Params.K1, K2: p.cfg.Params.K2,
	}
	if content, err := f.readWork(); err == nil {
		if w := parseWork(content); w != nil && w.Task == task {
			p.work = *w
			return
		}
	}
	p.work = provingWork{Task: task, Pows: make(map[uint32]uint64)}
}

// saveChanges saves the work when it has changed, at most once in SaveEvery, until ctx ends.
func (p *prover) saveChanges(ctx context.Context) {
	for p.changed.Sleep(ctx, actor.Never) == nil {
		if actor.Sleep(ctx, p.cfg.SaveEvery) != nil {
			return
		}
		p.save()
	}
}

// save saves the work. Proving continues if it fails: the disk may be read-only.
func (p *prover) save() {
	p.mu.Lock()
	if p.tally != nil {
		p.work.Good = p.tally.Good()
	}
	content, err := p.work.encode()
	p.mu.Unlock()
	if err == nil {
		err = p.inFolder(func(f *folder) error { return f.saveWork(content) })
	}
	if err != nil && p.cfg.SaveFailed != nil {
		p.cfg.SaveFailed(diskError(err))
	}
	p.saved = time.Now()
}
