package node

import (
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/tags"
)

// PostInit is the kind of the task that initializes PoST data.
const PostInit = "PostInit"

// Identity is the part of a smeshery.v1.Identity that controllers use. They run only when
// that part changes. Times are in UTC, and zero if they are not set.
type Identity struct {
	// Name is the name of its resource.
	Name string
	// Options is shared by snapshots, so it must not be changed.
	Options *pb.IdentityOptions
	// Tags is the text of a tags.Set.
	Tags string
	// Loaded is set if every running activation has the key.
	Loaded bool

	State    pb.IdentityState
	Deadline time.Time
	// Failure is why it does not advance, DataError why its data cannot be used.
	Failure, DataError string
	Signing            Signing
	// Begun and Complete are about its PoST data.
	Begun, Complete bool
	// Units is the size in use. Change is how the node resizes or moves the data; empty if it does not.
	Units  uint32
	Change string
	// Unconfirmed are the bytes of labels beyond the units of its options, unless those allow to delete them.
	Unconfirmed uint64
	// StorageWorker and Disk have its data. Unplaced is why its initialization finds no disk; empty if it only waits
	// for its turn.
	StorageWorker, Disk, Unplaced string

	// Task is the kind of an open task that needs the disk, or empty. TaskError is why it is retried.
	Task, TaskError string
	Progress        Progress
	// Schedule is the PoET schedule of its pending ATX, or else of its next ATX.
	Schedule string
	// GapOpens and GapCloses are the cycle gap in which it has to prove.
	GapOpens, GapCloses time.Time

	// Epoch and Weight are of its last ATX.
	Epoch, Weight int64
	// Reward is its last reward, in smidge.
	Reward, RewardLayer int64
	RewardTime          time.Time
}

// equal reports whether a controller would see no difference between two identities.
func (i Identity) equal(other Identity) bool {
	if !proto.Equal(i.Options, other.Options) {
		return false
	}
	i.Options = other.Options // == compares only the pointers
	return i == other
}

// Signing is an identity's signing state. Text is as all clients show it.
type Signing struct {
	State pb.SigningState
	Text  string
}

// Retired reports whether the identity has left the node, or is malicious.
func (s Signing) Retired() bool { return s.State == pb.SigningState_SIGNING_STATE_RETIRED }

// Stopped reports whether the node does no work for the identity.
func (s Signing) Stopped() bool {
	return s.Retired() || s.State == pb.SigningState_SIGNING_STATE_HALTED
}

// Progress is how far an initialization is, in labels.
type Progress struct {
	Done, Total, PerSecond int64
	// ETA is only set while a worker runs. At is when the progress was received then.
	ETA, At time.Time
}

// sampleInterval limits the changes of a Progress, each of which is written to the API server.
const sampleInterval = 30 * time.Second

// identityOf selects what controllers use from the node's message. last is the progress in the previous snapshot.
func identityOf(name string, i *pb.Identity, last Progress, now time.Time) Identity {
	data := i.Storage
	out := Identity{
		Name:     name,
		Options:  i.Options,
		Tags:     tags.Set(i.Tags).String(),
		Loaded:   i.ReplicasWithoutKey == 0,
		State:    i.State,
		Deadline: timeOf(i.NextDeadline.GetTime()),
		Failure:  i.Failure,
		Signing:  Signing{State: i.Signing.GetState(), Text: i.Signing.Text()},

		Units:         i.Units,
		StorageWorker: data.GetStorageWorker(),
		Disk:          data.GetDisk(),
		Begun:         data.GetBegun(),
		Complete:      data.GetComplete(),
		DataError:     data.GetError(),
		Change:        data.GetChange(),
		Unconfirmed:   data.GetUnconfirmed(),
		Task:          data.GetTask().GetKind(),
		TaskError:     data.GetTask().GetError(),
		Progress:      progressOf(i, last, now),

		Schedule:    i.Schedule,
		GapOpens:    timeOf(i.CycleGap.GetOpens()),
		GapCloses:   timeOf(i.CycleGap.GetCloses()),
		Epoch:       int64(i.LastAtx.GetEpoch()),
		Weight:      int64(i.LastAtx.GetWeight()),
		Reward:      int64(i.LastReward.GetAmount()),
		RewardLayer: int64(i.LastReward.GetLayer()),
		RewardTime:  timeOf(i.LastReward.GetTime()),
	}
	if out.Task == PostInit && !out.Begun {
		out.Unplaced = i.Note
	}
	return out
}

// progressOf returns the progress of an identity's initialization. While that runs, it repeats the last sample until
// sampleInterval has passed.
func progressOf(i *pb.Identity, last Progress, now time.Time) Progress {
	task := i.Storage.GetTask()
	if task.GetKind() != PostInit {
		return Progress{}
	}
	p := Progress{Done: int64(i.Data.GetDone()), Total: int64(i.Data.GetTotal())}
	if !task.Running {
		return p
	}
	p.PerSecond = int64(i.Data.GetPerSecond())
	p.ETA = timeOf(i.Data.GetEta())
	p.At = now
	// A worker that starts or stalls is shown at once: no further change may follow.
	startedOrStalled := (p.PerSecond == 0) != (last.PerSecond == 0)
	if !startedOrStalled && now.Sub(last.At) < sampleInterval {
		return last
	}
	return p
}

func timeOf(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}
