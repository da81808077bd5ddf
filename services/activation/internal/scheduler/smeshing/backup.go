package smeshing

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// backup is the part of an identity's progress that cannot be made again, in a file beside the keys. A database that
// was restored may lack it: the PoET would prove a challenge that the node has lost, and the identity could not
// continue its chain if no peer has its last ATX.
type backup struct {
	records.Rules
	// Restored is the layer of the network's last checkpoint. A checkpoint voids the challenge.
	Restored wire.LayerID `json:"restored,omitempty"`
	// ATX is the last ATX that was given to the guard, and so may have been signed.
	ATX *localATX `json:"atx,omitempty"`
	// ATXPredatesCheckpoint is set if a checkpoint has replaced the history that ATX was built on.
	ATXPredatesCheckpoint bool `json:"atx_predates_checkpoint,omitempty"`
	// Challenge is without its PoET proof, which is fetched again.
	Challenge     *challenge     `json:"challenge,omitempty"`
	Registrations []registration `json:"registrations,omitempty"`
	// Schedule is written before a challenge leaves the node, so that no other one is built for its epoch.
	Schedule schedule.State `json:"schedule,omitzero"`
}

// backupFile is the file with an identity's backup. It is safe for concurrent use.
type backupFile struct {
	*identity
	updating sync.Mutex
}

func (f *backupFile) path() string { return journal.ProgressFile(f.cfg.Keys, f.id) }

// read returns the part of the backup that still applies. A missing or damaged file counts as an empty backup, because
// the database normally has the same progress.
func (f *backupFile) read() (backup, error) {
	raw, err := os.ReadFile(f.path())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return backup{}, fmt.Errorf("read backup of progress: %w", err)
	}
	var saved backup
	if json.Unmarshal(raw, &saved) != nil {
		saved = backup{Restored: f.cfg.Network.Restored, Rules: saved.Rules}
	}
	if saved.Restored != f.cfg.Network.Restored {
		// The ATX stays. If the checkpoint lacks it, these may be the only bytes with which the identity can continue.
		saved = backup{
			Restored: f.cfg.Network.Restored, Rules: saved.Rules,
			ATX: saved.ATX, ATXPredatesCheckpoint: saved.ATX != nil,
		}
	}
	if saved.Schedule.Check() != nil {
		saved.Schedule = schedule.State{}
	}
	if f.wasBuiltByWrongClock(saved.Schedule.Last.Publish) {
		saved.Schedule.Last = schedule.Challenge{}
	}
	if saved.Challenge != nil && f.wasBuiltByWrongClock(saved.Challenge.Publish) {
		saved.Challenge = nil
		saved.Registrations = nil
	}
	return saved, nil
}

// update reads the backup, applies change, and writes the file if that has made a difference.
func (f *backupFile) update(change func(*backup)) error {
	endUrgentWork := f.urgentWork.Begin()
	defer endUrgentWork()
	f.updating.Lock()
	defer f.updating.Unlock()
	_ = f.backupSlots.Acquire(context.Background(), 1) // it fails only with its context
	defer f.backupSlots.Release(1)

	saved, err := f.read()
	if err != nil {
		return err
	}
	before, _ := json.Marshal(&saved) // at worst, the file is written without need
	change(&saved)
	after, err := json.Marshal(&saved)
	if err == nil && !bytes.Equal(before, after) {
		err = f.write(after)
	}
	if err != nil {
		return fmt.Errorf("back up progress: %w", err)
	}
	return nil
}

func (f *backupFile) write(content []byte) error {
	dir := filepath.Dir(f.path())
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := atomicfile.ReplaceUnsynced(f.path(), content, 0o600); err != nil {
		return err
	}
	_, err := f.backupSyncer.Do(context.Background(), dir)
	return err
}

// syncBackups makes the files durable that were written before. All are in the same directory.
func syncBackups(_ context.Context, dirs []string) ([]struct{}, error) {
	return make([]struct{}, len(dirs)), atomicfile.SyncDir(dirs[0])
}

// saveATX backs up an ATX, together with the PoST rules under which it is valid.
func (f *backupFile) saveATX(local *localATX) error {
	return f.update(func(b *backup) {
		b.setATX(local)
		b.PostRules = atx.PostRules(&f.cfg.Network)
	})
}

// deleteATX removes an ATX that must never leave the node.
func (f *backupFile) deleteATX(id wire.ATXID) error {
	return f.update(func(b *backup) {
		if b.ATX != nil && b.ATX.ID == id {
			b.setATX(nil)
		}
	})
}

func (f *backupFile) saveChallenge(c *challenge, registered []registration) error {
	return f.update(func(b *backup) { b.setChallenge(c, registered) })
}

func (f *backupFile) deleteChallenge() error { return f.saveChallenge(nil, nil) }

func (f *backupFile) saveSchedule(state *schedule.State) error {
	return f.update(func(b *backup) { b.setSchedule(state) })
}

func (f *backupFile) saveScheduleAndChallenge(state *schedule.State, c *challenge, registered []registration) error {
	return f.update(func(b *backup) {
		b.setSchedule(state)
		b.setChallenge(c, registered)
	})
}

func (b *backup) setATX(local *localATX) {
	b.ATX = local
	b.ATXPredatesCheckpoint = false
}

// setChallenge keeps a copy of a challenge, without its PoET proof. The challenge may be nil.
func (b *backup) setChallenge(c *challenge, registered []registration) {
	b.Challenge = nil
	b.Registrations = registered
	if c != nil {
		b.Challenge = new(*c)
		b.Challenge.Ref = nil
		b.Challenge.Membership = wire.MerkleProofV1{}
	}
}

// setSchedule replaces the state of the schedule, unless the backup has a newer state.
func (b *backup) setSchedule(state *schedule.State) {
	if !b.Schedule.IsAheadOf(state) {
		b.Schedule = *state
	}
}
