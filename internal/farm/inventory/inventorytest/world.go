package inventorytest

import (
	"fmt"
	"strconv"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The size of a farm.
const (
	Identities   = 3
	Disks        = 4
	Workers      = 2
	MaxUnits     = 4
	FilesPerUnit = 2
	FileSize     = 8192
	Unit         = FilesPerUnit * FileSize
)

// File is the state of a label file.
type File byte

// The states. A file that is too short is Wrong, too.
const (
	Absent File = iota
	Good
	Wrong
)

// Folder is what is really in a directory.
type Folder struct {
	Disk int
	// Name is its path within the disk.
	Name           string
	Node           wire.NodeID
	Units, Growing uint32
	Files          [MaxUnits * FilesPerUnit]File
}

// Count returns how many files of the complete size have a state.
func (f *Folder) Count(state File) (n int) {
	for _, file := range f.Files[:f.Units*FilesPerUnit] {
		if file == state {
			n++
		}
	}
	return n
}

// Beyond returns the bytes after some units.
func (f *Folder) Beyond(units uint32) (bytes uint64) {
	for _, file := range f.Files[units*FilesPerUnit:] {
		if file != Absent {
			bytes += FileSize
		}
	}
	return bytes
}

// Node returns the id of an identity.
func Node(n int) wire.NodeID { return wire.NodeID{byte(1 + n), 1} }

// WorkerOf returns the worker of a disk.
func WorkerOf(disk int) int { return disk % Workers }

// Place returns where a disk is mounted.
func Place(disk int) contract.Place {
	return contract.Place{Worker: fmt.Sprint("w", WorkerOf(disk)), Disk: strconv.Itoa(disk)}
}

// DiskOf is the inverse of Place.
func DiskOf(place string) int { return int(place[len(place)-1] - '0') }

// Hardware is the state of the machines.
type Hardware struct {
	Secret          [Disks]string
	Unplugged, Full [Disks]bool
	Killed          [Workers]bool
}

// Reachable reports whether a running worker has the disk.
func (h *Hardware) Reachable(disk int) bool { return !h.Unplugged[disk] && !h.Killed[WorkerOf(disk)] }

// Computed is a file whose labels a worker has computed.
type Computed struct {
	Worker, File int
	Node         wire.NodeID
}

// World is a node with its disks. All its identities have an ATX.
type World interface {
	Folders() []Folder
	// Write creates or changes a directory. With rot, the times of its files stay, and a day passes.
	Write(f Folder, rot bool)
	// FlipBit makes a good file wrong, so that no scan and no sample notices it before the next rot.
	FlipBit(f Folder, file int)
	Delete(f Folder)
	Set(h Hardware)
	// Run returns when the node knows what is on the reachable disks, and has done what it can with at most some tasks
	// and some computed files.
	Run(tasks, files int) []Computed
	// Status returns the rows from which the gateway gives advice.
	Status() (*inventory.Farm, []farm.Dataset)
	Prove(id wire.NodeID) bool

	Configure(id wire.NodeID, o contract.IdentityOptions)
	SetDefault(units uint32)
	Drain(r contract.DrainRequest)
	Move(r contract.MoveRequest)
	Prune(r contract.PruneRequest)
	Initialize(id wire.NodeID)
	SetSigning(id wire.NodeID, r signing.Reason)
	// Restore loses all rows about data, options and drains.
	Restore()
	// Dump returns a function that sets these rows back to what they are now, in another database.
	Dump() (restore func())
}
