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
	"github.com/smeshery/smeshery/internal/domain/schedule"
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
	// Restored is that of the network's parameters. A checkpoint replaces all ATXs, so an older backup is void.
	Restored wire.LayerID `json:"restored,omitempty"`
	// ATX is the last one that may have been signed.
	ATX *localATX `json:"atx,omitempty"`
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

// read returns the empty backup for a file that is missing or damaged: the database has the same.
func (f *backupFile) read() (b backup, err error) {
	raw, err := os.ReadFile(f.path())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return b, fmt.Errorf("read backup of progress: %w", err)
	}
	if json.Unmarshal(raw, &b) != nil || b.Restored != f.cfg.Network.Restored {
		b = backup{Restored: f.cfg.Network.Restored, Rules: b.Rules}
	}
	if b.Schedule.Check() != nil {
		b.Schedule = schedule.State{}
	}
	if f.isFuture(b.Schedule.Last.Publish) && f.clockConfirmed() {
		b.Schedule.Last = schedule.Challenge{}
	}
	if b.Challenge != nil && f.isFuture(b.Challenge.Publish) && f.clockConfirmed() {
		b.Challenge = nil
		b.Registrations = nil
	}
	return b, nil
}

// update changes the backup durably.
func (f *backupFile) update(change func(*backup)) error {
	defer f.preparing.Begin()()
	f.updating.Lock()
	defer f.updating.Unlock()
	_ = f.files.Acquire(context.Background(), 1) // it fails only with its context
	defer f.files.Release(1)
	b, err := f.read()
	if err != nil {
		return err
	}
	before, _ := json.Marshal(&b)
	change(&b)
	raw, err := json.Marshal(&b)
	if bytes.Equal(raw, before) {
		return err
	}
	if err == nil {
		err = os.MkdirAll(filepath.Dir(f.path()), 0o700)
	}
	if err == nil {
		err = atomicfile.Replace(f.path(), raw, 0o600)
	}
	if err != nil {
		return fmt.Errorf("back up progress: %w", err)
	}
	return nil
}

func (f *backupFile) saveATX(a *localATX) error {
	return f.update(func(b *backup) { b.ATX, b.PostRules = a, atx.PostRules(&f.cfg.Network) })
}

func (f *backupFile) saveChallenge(c *challenge, registered []registration) error {
	return f.update(func(b *backup) { b.setChallenge(c, registered) })
}

func (f *backupFile) saveSchedule(st *schedule.State) error {
	return f.update(func(b *backup) { b.setSchedule(st) })
}

// setChallenge retains a challenge, or none.
func (b *backup) setChallenge(c *challenge, registered []registration) {
	b.Challenge = nil
	b.Registrations = registered
	if c != nil {
		b.Challenge = new(*c)
		b.Challenge.Ref = nil
		b.Challenge.Membership = wire.MerkleProofV1{}
	}
}

func (b *backup) setSchedule(st *schedule.State) {
	if !b.Schedule.IsAheadOf(st) {
		b.Schedule = *st
	}
}

// forget drops an ATX that must never leave the node.
func (b *backup) forget(a *localATX) {
	if b.ATX != nil && b.ATX.ID == a.ID {
		b.ATX = nil
	}
}
