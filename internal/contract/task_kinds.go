package contract

import (
	"cmp"
	"database/sql/driver"
	"fmt"
	"maps"
	"slices"
)

// taskKindNames has the one name of each kind. The Postgres enum task_kind, the subjects of Work, the metrics and the
// API all use it.
var taskKindNames = map[TaskKind]string{
	PostInit:     "PostInit",
	PostProve:    "PostProve",
	K2Pow:        "K2Pow",
	PostDelete:   "PostDelete",
	PostCheck:    "PostCheck",
	PostRepair:   "PostRepair",
	PostRehearse: "PostRehearse",
	PostHide:     "PostHide",
	PostChecksum: "PostChecksum",
}

// taskTitles has what users read for each kind. A title can be the subject of a sentence, as in "Proving failed".
var taskTitles = map[TaskKind]string{
	PostInit:     "Initialization",
	PostProve:    "Proving",
	K2Pow:        "Proof of work",
	PostDelete:   "Data deletion",
	PostCheck:    "Data check",
	PostRepair:   "Data repair",
	PostRehearse: "Read benchmark",
	PostHide:     "Hiding unused data",
	PostChecksum: "Copy verification",
}

// TaskTitle returns the title of the kind with a name such as PostProve. It returns any other name unchanged.
func TaskTitle(name string) string {
	var kind TaskKind
	if err := kind.Scan(name); err != nil {
		return name
	}
	return taskTitles[kind]
}

// TaskKinds returns all kinds.
func TaskKinds() []TaskKind { return slices.Sorted(maps.Keys(taskKindNames)) }

// Known reports whether the number is that of a kind.
func (k TaskKind) Known() bool { return taskKindNames[k] != "" }

// OnDisk reports whether the task needs the identity's PoST data.
func (k TaskKind) OnDisk() bool { return k.Known() && k != K2Pow }

// String returns the kind's name.
func (k TaskKind) String() string { return cmp.Or(taskKindNames[k], "unknown") }

// Value implements driver.Valuer.
func (k TaskKind) Value() (driver.Value, error) { return k.String(), nil }

// Scan implements sql.Scanner. NULL becomes 0, which is no kind.
func (k *TaskKind) Scan(column any) error {
	*k = 0
	if column == nil {
		return nil
	}
	for kind, name := range taskKindNames {
		if column == name {
			*k = kind
			return nil
		}
	}
	return fmt.Errorf("unknown task kind %q", column)
}

// TaskState is a value of the Postgres enum task_state. Activation's package tasks describes the transitions.
type TaskState string

// A task is open while it is waiting or running. In the other states it has ended.
const (
	TaskStateWaiting   TaskState = "waiting"
	TaskStateRunning   TaskState = "running"
	TaskStateCompleted TaskState = "completed"
	TaskStateFailed    TaskState = "failed"
	TaskStateCancelled TaskState = "cancelled"
)
