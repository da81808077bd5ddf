package node

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// Values of smeshery.v1 on which the operator acts: a state of identities, and kinds of tasks.
const (
	StateStopped = "stopped"
	PostInit     = "PostInit"
	PostProve    = "PostProve"
)

// Identity is the part of a smeshery.v1.Identity that controllers use. It is comparable, so that they run only when
// that part changes. Times are in UTC, and zero if they are not set.
type Identity struct {
	// Name is that of its resource.
	Name    string
	Options Options
	// Loaded is set if every running activation has the key.
	Loaded bool

	State    string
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

	// Task is the kind of an open one that needs the disk, or empty. TaskError is why it is retried.
	Task, TaskError string
	Progress        Progress
	// Schedule is that of its pending ATX, or else of its next one.
	Schedule string
	// GapOpens and GapCloses are the cycle gap in which it has to prove.
	GapOpens, GapCloses time.Time

	// Epoch and Weight are of its last ATX.
	Epoch, Weight int64
	// Reward is its last one, in smidge.
	Reward, RewardLayer int64
	RewardTime          time.Time
}

// Options are those that a resource sets. Empty ones are the node's.
type Options struct {
	Units                         uint32
	Coinbase, Placement, Schedule string
	// Shrink allows the node to delete the labels beyond Units, up to Deletable bytes.
	Shrink    bool
	Deletable uint64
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

// Progress is that of an initialization, in labels.
type Progress struct {
	Done, Total, PerSecond int64
	// ETA is only set while a worker runs. At is when the progress was received then.
	ETA, At time.Time
}

// sampleInterval limits the changes of a Progress, each of which is written to the API server.
const sampleInterval = 30 * time.Second

func identityOf(name string, i *pb.Identity, last Progress, now time.Time) Identity {
	data, task, reward := i.Storage, i.Storage.GetTask(), i.LastReward
	o := i.Options
	out := Identity{
		Name: name, Options: Options{
			o.GetUnits(), o.GetCoinbase(), o.GetPlacement(), o.GetSchedule(), o.GetShrink(), o.GetDeletable(),
		},
		Loaded: i.ReplicasWithoutKey == 0, StorageWorker: data.GetStorageWorker(), Disk: data.GetDisk(),
		State: i.State, Deadline: timeOf(i.NextDeadline.GetTime()), Failure: i.Failure,
		Signing: Signing{i.Signing.GetState(), i.Signing.Text()},
		Begun:   data.GetBegun(), Complete: data.GetComplete(), DataError: data.GetError(),
		Units: i.Units, Change: data.GetChange(), Unconfirmed: data.GetUnconfirmed(),
		Task: task.GetKind(), TaskError: task.GetError(), Progress: progressOf(i, last, now),
		Schedule: i.Schedule, GapOpens: timeOf(i.CycleGap.GetOpens()), GapCloses: timeOf(i.CycleGap.GetCloses()),
		Epoch: int64(i.LastAtx.GetEpoch()), Weight: int64(i.LastAtx.GetWeight()),
		Reward: int64(reward.GetAmount()), RewardLayer: int64(reward.GetLayer()), RewardTime: timeOf(reward.GetTime()),
	}
	if out.Task == PostInit && !out.Begun {
		out.Unplaced = i.Note
	}
	return out
}

func progressOf(i *pb.Identity, last Progress, now time.Time) Progress {
	task := i.Storage.GetTask()
	if task.GetKind() != PostInit {
		return Progress{}
	}
	p := Progress{Done: int64(i.Data.GetDone()), Total: int64(i.Data.GetTotal())}
	if !task.Running {
		return p
	}
	p.PerSecond, p.ETA, p.At = int64(i.Data.GetPerSecond()), timeOf(i.Data.GetEta()), now
	// A worker that starts or stalls is shown at once: no further change may follow.
	if (p.PerSecond == 0) == (last.PerSecond == 0) && now.Sub(last.At) < sampleInterval {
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
