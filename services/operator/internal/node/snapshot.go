package node

import (
	"context"
	_ "embed"
	"encoding/hex"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	//go:embed identities.sql
	identitiesSQL string
	//go:embed replicas.sql
	replicasSQL string
)

// Snapshot is the node at one time. It is never changed.
type Snapshot struct {
	// Err is why the last poll failed; the rest is of the one before, or zero.
	Err     error
	Network contract.NetworkReply
	// Replication is why NATS does not store messages on all of its servers.
	Replication error
	// Replicas are the running activations, sorted.
	Replicas []string
	// Identities are those with a volume, by their ids in hex.
	Identities map[string]Identity
	// Active has the ids of those that are not retired, or only because of a restore, by their volumes.
	Active map[string]string
}

// Calendar returns that of the network.
func (s *Snapshot) Calendar() atx.Calendar {
	return atx.Calendar{Clock: s.Network.Clock, LayersPerEpoch: s.Network.LayersPerEpoch, Poet: s.Network.Poet}
}

// Identity is what the node has of an identity.
type Identity struct {
	Volume string
	// Coinbase is zero for that of the node.
	Coinbase wire.Address
	// Loaded is set if every running activation has the key and may sign.
	Loaded bool

	Step    read.Step
	Publish wire.EpochID
	// Note is why it does not advance, Retired why it does not sign, Trouble why its data cannot be
	// used.
	Note, Retired, Trouble string
	// Quarantine is the last epoch for which it may not sign an ATX, or 0.
	Quarantine wire.EpochID
	// Begun and Complete are about its PoST data.
	Begun, Complete bool

	// Task is an open one that needs the volume, or 0. TaskError is why it is retried.
	Task      contract.TaskKind
	TaskError string
	Progress  Progress
	// ProofTook is the time of its longest stored proof.
	ProofTook time.Duration

	// Epoch and Weight are of its last ATX.
	Epoch, Weight int64
	// Reward is its last one, in smidge.
	Reward      int64
	RewardLayer wire.LayerID
}

// Progress is that of an initialization, in labels.
type Progress struct {
	Done, Total, PerSecond int64
	// At is the time of the worker's heartbeat; zero without a worker.
	At time.Time
}

// sampleInterval limits the changes of a Progress, each of which is written to the API server.
const sampleInterval = 30 * time.Second

// after returns the sample that follows old, with the speed between both.
func (p Progress) after(old Progress) Progress {
	// A worker that resumes counts from 0 until it has found its labels.
	if p.At.IsZero() || old.At.IsZero() || old.Done == 0 || p.Done < old.Done {
		return p
	}
	elapsed := p.At.Sub(old.At)
	if elapsed < sampleInterval {
		return old
	}
	p.PerSecond = int64(float64(p.Done-old.Done) / elapsed.Seconds())
	return p
}

// readReplicas also returns how many of them have each key.
func readReplicas(ctx context.Context, db *store.DB) (names []string, loaded map[string]int, err error) {
	rows, err := db.Query(ctx, replicasSQL)
	if err != nil {
		return nil, nil, err
	}
	loaded = make(map[string]int)
	var name string
	var ids []byte
	_, err = pgx.ForEachRow(rows, []any{&name, &ids}, func() error {
		names = append(names, name)
		for id := range slices.Chunk(ids, len(wire.NodeID{})) {
			loaded[hex.EncodeToString(id)]++
		}
		return nil
	})
	return names, loaded, err
}

// next reads the snapshot that follows.
func (s *Snapshot) next(ctx context.Context, db *store.DB) (*Snapshot, error) {
	replicas, loaded, err := readReplicas(ctx, db)
	if err != nil {
		return nil, err
	}
	rows, err := db.Query(ctx, identitiesSQL, int16(signing.SlotATX))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	next := &Snapshot{Network: s.Network, Replicas: replicas, Identities: make(map[string]Identity, len(s.Identities)), Active: make(map[string]string, len(s.Active))}
	for rows.Next() {
		id, i, err := scanIdentity(rows)
		if err != nil {
			return nil, err
		}
		i.Loaded, i.Progress = loaded[id] == len(replicas), i.Progress.after(s.Identities[id].Progress)
		next.Identities[id] = i
		if i.Retired == "" || i.Retired == read.RetiredRestored {
			next.Active[i.Volume] = id
		}
	}
	return next, rows.Err()
}

func scanIdentity(row pgx.Row) (id string, i Identity, err error) {
	var coinbase []byte
	var heartbeat *time.Time
	err = row.Scan(&id, &i.Volume, &coinbase, &i.Step, &i.Publish, &i.Note, &i.Retired, &i.Begun, &i.Complete, &i.Trouble,
		&i.Task, &i.TaskError, &i.Progress.Done, &i.Progress.Total, &heartbeat, &i.ProofTook, &i.Epoch, &i.Weight, &i.RewardLayer, &i.Reward, &i.Quarantine)
	copy(i.Coinbase[:], coinbase)
	if i.Task != contract.PostInit {
		i.Progress = Progress{}
	} else if heartbeat != nil {
		i.Progress.At = *heartbeat
	}
	return id, i, err
}
