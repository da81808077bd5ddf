package contract

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// TaskKind is a kind of work for post-workers. The numbers are stored.
type TaskKind uint8

// Kinds.
const (
	// PostInit initializes an identity's PoST data: PostInitInput, PostData.
	PostInit TaskKind = 1 + iota
	// PostProve makes a PoST proof: PostProveInput, PostProveResult.
	PostProve
	// K2Pow solves one nonce group's proof of work: K2PowInput, K2PowResult.
	K2Pow
	// PostVerify verifies a PoST proof: PostVerifyInput, PostVerifyResult.
	PostVerify
	// PostDelete permanently deletes an identity's PoST data: no input, PostData of what was
	// deleted.
	PostDelete
	// PostCheck compares a sample of an identity's labels with computed ones, and fails at a wrong
	// one: PostCheckInput, PostData.
	PostCheck
)

// TaskKinds returns all kinds.
func TaskKinds() []TaskKind {
	return []TaskKind{PostInit, PostProve, K2Pow, PostVerify, PostDelete, PostCheck}
}

// Known reports whether this release has the kind.
func (k TaskKind) Known() bool { return k >= PostInit && k <= PostCheck }

// OnDisk reports whether the task needs the identity's PoST data.
func (k TaskKind) OnDisk() bool {
	return k == PostInit || k == PostProve || k == PostDelete || k == PostCheck
}

// String returns the kind's name, which is also in the subject of Work.
func (k TaskKind) String() string {
	if !k.Known() {
		return "unknown"
	}
	return [...]string{PostInit: "PostInit", PostProve: "PostProve", K2Pow: "K2Pow", PostVerify: "PostVerify", PostDelete: "PostDelete", PostCheck: "PostCheck"}[k]
}

// FeedTasks is the feed of completed tasks.
const FeedTasks = "tasks"

// Limits of messages between workers and the queue.
const (
	maxTaskBytes = 1 << 20
	maxTaskBatch = 1 << 10
	maxTaskName  = 128
	maxTaskText  = 1 << 10
	// MaxDataDir is the longest path of a data directory in bytes, that of Linux.
	MaxDataDir  = 1 << 12
	maxTaskData = 1 << 16
	maxPlace    = MaxDataDir + 1<<8 // with the host's name
)

// AcquireRequest requests tasks.
type AcquireRequest struct {
	// Worker is a name that no other running worker has.
	Worker string
	// Store is the name of the worker's disk; workers that share a disk share the name.
	// Empty is no disk: only K2Pow and PostVerify.
	Store string
	Kinds []TaskKind
	Max   uint32
}

// Task is assigned to a worker until it is finished or the worker is lost.
type Task struct {
	ID uint64
	// Attempt counts the assignments of the task.
	Attempt uint32
	Kind    TaskKind
	Node    wire.NodeID
	// Timeout is how long the result is needed, in milliseconds; 0 is for ever.
	Timeout uint64
	// Input is the kind's input.
	Input []byte
}

// AcquireReply has the most urgent task first.
type AcquireReply struct{ Tasks []Task }

// AcquireTasks assigns tasks to a worker. Tasks whose reply was lost are assigned again like those of
// a lost worker.
func AcquireTasks() Endpoint[AcquireRequest, AcquireReply] {
	return taskEndpoint[AcquireRequest, AcquireReply]("take")
}

// Heartbeat renews one task.
type Heartbeat struct {
	ID      uint64
	Attempt uint32
	// Done of Total, in a unit of the kind; Total 0 is unknown.
	Done, Total uint64
}

// HeartbeatRequest has the heartbeats of all tasks of a worker.
type HeartbeatRequest struct{ Heartbeats []Heartbeat }

// HeartbeatReply has the tasks that the worker must stop: they were cancelled, are late, or have
// another worker.
type HeartbeatReply struct{ Stop []uint64 }

// HeartbeatTasks renews tasks. A repeat is harmless.
func HeartbeatTasks() Endpoint[HeartbeatRequest, HeartbeatReply] {
	return taskEndpoint[HeartbeatRequest, HeartbeatReply]("beat")
}

// TaskOutcome is how an attempt ended.
type TaskOutcome uint8

// Outcomes.
const (
	// TaskDone: Result is set.
	TaskDone TaskOutcome = 1 + iota
	// TaskFailed: no worker can do it; Text is the reason.
	TaskFailed
	// TaskRetry: the task is assigned again after Delay, if needed to another worker.
	TaskRetry
)

// FinishRequest reports the end of an attempt at a task.
type FinishRequest struct {
	ID      uint64
	Attempt uint32
	Outcome TaskOutcome
	Result  []byte
	Text    string
	// Delay is in milliseconds, with TaskRetry.
	Delay uint64
	// Release, with TaskRetry of a PostInit that wrote nothing, allows workers with other disks.
	Release bool
}

// FinishTask ends an attempt. Conflict: the result is not needed, because the task was cancelled,
// is late, or has another worker. A repeat returns the same.
func FinishTask() Endpoint[FinishRequest, None] {
	return Endpoint[FinishRequest, None]{
		subject: "activation.tasks.finish", owner: ActivationService, Request: scale[FinishRequest](), Reply: none(),
	}
}

// PostData describes an identity's PoST data.
type PostData struct {
	Node          wire.NodeID
	Commitment    wire.ATXID
	Units         uint32
	LabelsPerUnit uint64
	Nonce         *uint64
	// Complete is set if there are all labels and a VRF nonce.
	Complete bool
}

// DamagedData is PoST data that cannot be used.
type DamagedData struct {
	Node wire.NodeID
	// Reason names the file and what is wrong with it.
	Reason string
}

// MaxReason is the longest reason in bytes.
const MaxReason = 512

// AnnounceRequest describes all PoST data on a disk.
type AnnounceRequest struct {
	// Store is empty if the directory has no name: it is new, or its disk is not
	// mounted.
	Store string
	Data  []PostData
	// Place is the machine and the directory where the disk is mounted.
	Place string
	// Damaged is data that cannot be used as it is, also of Spaces.
	Damaged []DamagedData
}

// AnnounceReply tells a worker about announced data that it cannot use alone.
type AnnounceReply struct {
	// Elsewhere are identities whose data is on another disk, too.
	Elsewhere []wire.NodeID
	// Lost counts identities whose data is on a disk that was at this place and is not mounted
	// there now.
	Lost uint32
}

// AnnouncePostData reports what data a worker has on its disk. A repeat is harmless.
func AnnouncePostData() Endpoint[AnnounceRequest, AnnounceReply] {
	return taskEndpoint[AnnounceRequest, AnnounceReply]("announce")
}

// SubmitRequest requests a task. The same kind, node and input is the same task; a node has one
// PostInit, whatever its input.
type SubmitRequest struct {
	Kind  TaskKind
	Node  wire.NodeID
	Input []byte
	// Timeout is how long the result is needed, in milliseconds.
	Timeout uint64
}

// TaskState is the state of a task. The numbers are stored.
type TaskState uint8

// States.
const (
	TaskWaiting TaskState = 1 + iota
	TaskRunning
	TaskCompleted
	TaskRefused
)

// TaskReply is the present state of a task.
type TaskReply struct {
	ID     uint64
	State  TaskState
	Result []byte
	Text   string
}

// SubmitTask adds a task, or returns the existing one. Repeat it until the task has ended.
func SubmitTask() Endpoint[SubmitRequest, TaskReply] {
	return taskEndpoint[SubmitRequest, TaskReply]("submit")
}

// PostInitInput has the options of new data.
type PostInitInput struct {
	Commitment wire.ATXID
	Units      uint32
	// Dir is a path on the worker's machine, MaxFileSize the size of label files in bytes. Zero
	// values are the worker's defaults.
	Dir         string
	MaxFileSize uint64
}

// PostProveInput has the challenge to prove.
type PostProveInput struct{ Challenge wire.Hash32 }

// PostProveResult is a proof with a description of its data.
type PostProveResult struct {
	Post wire.PostV1
	Data PostData
}

// PostCheckInput has the share of the labels to compare.
type PostCheckInput struct {
	PerMillion uint32 `json:"per_million"`
}

// K2PowInput is the proof of work of a nonce group.
type K2PowInput struct {
	Group      uint8
	Challenge  [8]byte
	Difficulty wire.Hash32
}

// K2PowResult is the nonce of a solved k2pow.
type K2PowResult struct{ Pow uint64 }

// PostVerifyInput is a proof to verify with all its indices.
type PostVerifyInput struct {
	Post       wire.PostV1
	Commitment wire.ATXID
	Challenge  wire.Hash32
	Units      uint32
}

// PostVerifyResult has the rule that the proof broke; empty if it is valid.
type PostVerifyResult struct {
	Rule string
	// Ordinal is the position of the invalid index, if Rule is about one.
	Ordinal uint32
}

func taskEndpoint[Req, Rep any, PReq codec.Pointer[Req], PRep codec.Pointer[Rep]](name string) Endpoint[Req, Rep] {
	return Endpoint[Req, Rep]{
		subject: "activation.tasks." + name, owner: ActivationService,
		Request: scale[Req, PReq](), Reply: scale[Rep, PRep](),
	}
}
