package farm

import "math"

// ShareSpace gives the disks that are directories of one file system the capacity of that file system.
func ShareSpace(disks []Disk) {
	byFileSystem := make(map[string][]*Disk)
	for i := range disks {
		if disk := &disks[i]; disk.Mounted && disk.Status.FileSystem != "" {
			byFileSystem[disk.Status.FileSystem] = append(byFileSystem[disk.Status.FileSystem], disk)
		}
	}
	for _, sharing := range byFileSystem {
		capacity := commonCapacity(sharing)
		for _, disk := range sharing {
			for _, other := range othersOf(disk, sharing) {
				disk.SharesSpace = true
				disk.SharedUnits += other.Units + other.UnusedUnits
			}
			if disk.SharesSpace {
				disk.Capacity = capacity
			}
		}
	}
}

// othersOf leaves out the other places of a disk, which have the same data.
func othersOf(disk *Disk, sharing []*Disk) (others []*Disk) {
	for _, other := range sharing {
		if other.Name != disk.Name {
			others = append(others, other)
		}
	}
	return others
}

// commonCapacity returns the bytes that the data of some disks may have together. The capacity of each lacks what the
// others have written. A disk that was scanned before the others wrote more gives too much, so the least result counts.
func commonCapacity(sharing []*Disk) uint64 {
	least := uint64(math.MaxUint64)
	for _, disk := range sharing {
		capacity := disk.Capacity
		for _, other := range othersOf(disk, sharing) {
			capacity += other.Stored
		}
		if disk.Served && disk.Available() {
			least = min(least, capacity)
		}
	}
	if least == math.MaxUint64 { // no worker can use the file system now
		return 0
	}
	return least
}

// Reserve counts more units on one of the disks, and so on all that share its free space.
func Reserve(disks []Disk, target *Disk, units uint64) {
	target.Units += units
	for i := range disks {
		other := &disks[i]
		if other.SharesSpace && other.Name != target.Name && other.Status.FileSystem == target.Status.FileSystem {
			other.SharedUnits += units
		}
	}
}
