package farm

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Location names a directory with PoST data. Disk is the name in the queue, and Place is WORKER:DISK: a copy of a whole
// disk has the same name at another place. Dir is empty until a worker has chosen one.
type Location struct{ Disk, Place, Dir string }

// Covers reports whether another location is this one, in all parts that this one has.
func (l Location) Covers(other Location) bool {
	placeMatches := l.Place == "" || l.Place == other.Place
	dirMatches := l.Dir == "" || l.Dir == other.Dir
	return l.Disk == other.Disk && placeMatches && dirMatches
}

// Labels describes the content of a directory as contract.PostData does.
type Labels struct {
	Location
	Commitment     wire.ATXID
	Units, Growing uint32
	Nonce          uint64
	Complete       bool
}

// Copy is a row of the inventory.
type Copy struct {
	ID int64
	Labels
	// These are as in contract.Copy.
	Invalid               bool
	Flaw                  string
	Bytes, Extent, Origin uint64
	// Verified is when a sample of these files was last right; nil if none was. Due is set while one is asked for.
	Verified *time.Time
	Due      bool
	// Failure is why its last sample or proof failed. Wrong has the index of a label for each file with wrong ones.
	Failure string
	Wrong   []uint64
	// Unprovable: a proof has failed on it, and nothing has succeeded since.
	Unprovable bool
	// Preferred: these files returned the last valid proof, or a drain moved the identity to them.
	Preferred, Used bool
	// HasProved: it has returned a valid proof at some time, or has succeeded such a copy of its worker or disk.
	HasProved bool
	// Adopted: other copies may be given up for it, wherever it is on its disk.
	Adopted bool

	// Borrowed is as in contract.LabelFiles.
	Borrowed []string
	// Deletable is how many of its bytes an operator has allowed to delete.
	Deletable uint64
	// SpareFor is the id of the copy that was verified while this one was out of reach; 0 if there is none.
	SpareFor int64
	// ComparedWith is the id of the copy whose checksums have matched, while this one could not be hidden; 0 is none.
	ComparedWith int64
	// Suspects has the index of a label for each file whose checksum has differed in such a verification.
	Suspects []uint64
	// LeftOut has the index of a wrong label for each of those files that was then compared byte by byte.
	LeftOut []uint64
	// Obstacle is why the last such verification has failed, at ObstacleAt.
	Obstacle   string
	ObstacleAt *time.Time
}
