package contract

import (
	"regexp"
	"strings"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Place names a disk for people. It stays the same when the worker restarts.
type Place struct {
	// Worker is the name of the storage worker. Disk is the name that the disk was given, or else its path.
	Worker, Disk string
}

// ParsePlace is the inverse of String.
func ParsePlace(text string) Place {
	worker, disk, _ := strings.Cut(text, ":")
	return Place{Worker: worker, Disk: disk}
}

// String returns WORKER:DISK.
func (p Place) String() string { return p.Worker + ":" + p.Disk }

// Matches reports whether an IdentityOptions.Placement allows the place.
func (p Place) Matches(placement string) bool {
	return placement == "" || placement == p.Worker || placement == p.Disk || ParsePlace(placement) == p
}

var (
	validDiskName  = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$`)
	validPlacement = regexp.MustCompile(`^\PC{0,512}$`)
)

// ValidDiskName reports whether a disk may be given the name.
func ValidDiskName(name string) bool { return validDiskName.MatchString(name) }

// ValidPlacement reports whether a text may be an IdentityOptions.Placement. Its disk need not exist yet.
func ValidPlacement(text string) bool { return validPlacement.MatchString(text) }

// Add adds a copy, also in the form of release 0.1.0. Those of an identity must follow each other, the best one first.
func (r *AnnounceRequest) Add(c Copy) {
	n := len(r.Copies)
	r.Copies = append(r.Copies, c)
	if c.Data.Node == (wire.NodeID{}) || n > 0 && r.Copies[n-1].Data.Node == c.Data.Node {
		return
	}
	c.Data.Files = nil
	if !c.Invalid {
		r.Data = append(r.Data, c.Data)
	}
	if c.Flaw != "" {
		r.Damaged = append(r.Damaged, DamagedData{Node: c.Data.Node, Reason: c.Flaw})
	}
}

// Inventory returns the announced copies, also if the sender has release 0.1.0.
func (r *AnnounceRequest) Inventory() (all []Copy) {
	if len(r.Copies) > 0 {
		return r.Copies
	}
	flaws := make(map[wire.NodeID]string)
	for _, d := range r.Damaged {
		flaws[d.Node] = d.Reason
	}
	for _, d := range r.Data {
		all = append(all, Copy{Data: d, Flaw: flaws[d.Node]})
		delete(flaws, d.Node)
	}
	for id, flaw := range flaws {
		all = append(all, Copy{Data: PostData{Node: id}, Flaw: flaw, Invalid: true})
	}
	return all
}
