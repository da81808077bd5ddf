package worker

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"strconv"

	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// keptProofs is how many proved rounds a PoET keeps. A member needs the proof of a round for the ATX of the next epoch,
// which is over before the second round after it ends. The other two rounds are a margin.
const keptProofs = 4

// Prune deletes the rows and the files of the rounds that no client can need. It counts proofs and not time, so that a
// clock that jumps ahead deletes nothing. Proofs that such a clock has made for future rounds do not count.
func (w *Worker) Prune(ctx context.Context) error {
	open := w.cfg.Schedule.OpenRound(w.now())
	oldestKept, err := db.NthLastProved(ctx, w.db, keptProofs, open)
	if err != nil {
		return err
	}
	if err := db.DeleteRoundsBefore(ctx, w.db, oldestKept); err != nil {
		return err
	}
	return w.deleteFilesBefore(oldestKept)
}

// deleteFilesBefore deletes what damaged or interrupted rounds have left. A proved round deletes its own files.
func (w *Worker) deleteFilesBefore(oldestKept uint32) error {
	entries, err := os.ReadDir(w.roundsDir())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		round, parseErr := strconv.ParseUint(entry.Name(), 10, 32)
		if parseErr == nil && uint32(round) < oldestKept {
			err = errors.Join(err, os.RemoveAll(w.dir(uint32(round))))
		}
	}
	return err
}
