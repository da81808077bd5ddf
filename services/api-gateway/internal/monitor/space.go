package monitor

import pb "github.com/smeshery/smeshery/api/smeshery/v1"

// Space is what some disks have for PoST data, in bytes.
type Space struct {
	// Used and Unavailable are the data of identities, complete or not, on disks that can and cannot be used.
	Used, Unavailable uint64
	// Unused is the size of the other copies, and Free is what is left for new data.
	Unused, Free uint64
	// Total is the sum of those four.
	Total uint64

	// counted has the file systems whose free space is in Free. Their disks all report the same free space.
	counted map[string]bool
}

// Space returns the space of all disks.
func (v *FarmView) Space() Space { return v.space }

// add counts a disk. fileSystem is empty if it is unknown.
func (s *Space) add(disk *pb.Disk, fileSystem string) {
	if disk.Error == "" {
		s.Used += disk.Bytes
		s.Unused += disk.UnusedBytes
	} else {
		s.Unavailable += disk.Bytes
	}
	if disk.FreeForData > 0 && !s.counted[fileSystem] {
		s.Free += disk.FreeForData
		if s.counted == nil {
			s.counted = make(map[string]bool)
		}
		s.counted[fileSystem] = fileSystem != ""
	}
	s.Total = s.Used + s.Unavailable + s.Unused + s.Free
}
