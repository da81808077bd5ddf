package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxDiskName is the longest name of a disk of a StoragePool.
const maxDiskName = 20

// Storage describes the storage worker that uses the data where it is.
type Storage struct {
	Disks []Disk
	// User and Group are the worker's: the owner of the data, unless that is root.
	User, Group uint32
	// Notes are what the search or the worker cannot read.
	Notes []string
}

// Disk is a directory of the old machine.
type Disk struct {
	Name, Path string
	// Size is the size of its file system in bytes; 0 if it is not on this machine.
	Size uint64
}

// maxDisks is the limit of the resource StoragePool.
const maxDisks = 128

// FindStorage searches disks as a storage worker does, and sets the Data of the identities. A disk that is marked with
// Create is only a guess: it is left out unless it has some of their data.
func FindStorage(ctx context.Context, identities []*Identity, disks []settings.Disk) (*Storage, error) {
	byID := make(map[wire.NodeID]*Identity, len(identities))
	for _, i := range identities {
		byID[i.Key.NodeID()] = i
	}
	s := new(Storage)
	for _, d := range disks {
		path, err := filepath.Abs(d.Path)
		if err != nil {
			return nil, err
		}
		found, err := s.search(ctx, path, byID)
		if errors.Is(err, fs.ErrNotExist) && !d.Create {
			s.Notes = append(s.Notes, path+" does not exist here")
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("search %s: %w", path, err)
		}
		if found || !d.Create {
			s.add(cmp.Or(d.Name, filepath.Base(path)), path)
		}
	}
	if len(s.Disks) > maxDisks {
		return nil, fmt.Errorf("the PoST data is in %d places, and a StoragePool has at most %d disks; "+
			"specify the disks' mount points with --disk", len(s.Disks), maxDisks)
	}
	s.setOwner(identities)
	return s, nil
}

// search reports whether a disk has data that the identities lacked.
func (s *Storage) search(ctx context.Context, path string, byID map[wire.NodeID]*Identity) (found bool, _ error) {
	search := postdata.Search{Root: path, Timeout: diskwatch.DefaultTimeout}
	candidates, err := search.Run(ctx)
	if candidates.Missed != nil {
		s.Notes = append(s.Notes, "the search for PoST data is incomplete: "+candidates.Missed.Error())
	}
	for _, dir := range candidates.Dirs {
		data, err := readData(dir)
		if err != nil {
			s.Notes = append(s.Notes, fmt.Sprintf("%s: %v", dir, err))
			continue
		}
		identity := byID[data.Metadata.NodeID]
		if identity == nil {
			continue
		}
		replacesIncomplete := identity.Data != nil && !identity.Data.Stored.Complete && data.Stored.Complete
		if identity.Data == nil || replacesIncomplete {
			identity.Data = data
			found = true
			identity.noteData()
		}
	}
	return found, err
}

// add gives a disk a name that no other one has.
func (s *Storage) add(name, path string) {
	d := Disk{Name: cmp.Or(Label(name, maxDiskName), "disk"), Path: path}
	for n := 2; slices.ContainsFunc(s.Disks, func(other Disk) bool { return other.Name == d.Name }); n++ {
		d.Name = fmt.Sprintf("%s-%d", cmp.Or(Label(name, maxDiskName-len("-999")), "disk"), n)
	}
	_, d.Size, _ = hostos.Space(path) // the size is only shown
	s.Disks = append(s.Disks, d)
}

// defaultUser is the default user and group of a StoragePool.
const defaultUser = 65532

// setOwner sets the first owner of data who is not root, and notes if other data needs that owner too.
// It uses the owner of the keys if no data was found: the same node has written both.
func (s *Storage) setOwner(identities []*Identity) {
	var paths []string
	for _, i := range identities {
		if i.Data != nil { // a directory may be a mount point of root
			paths = append(paths, filepath.Join(i.Data.Dir, post.MetadataFile))
		}
	}
	if len(paths) == 0 && len(identities) > 0 {
		paths = []string{filepath.Join(identities[0].Dir, keyfile.Dir)}
	}
	owners := make([]hostos.Inode, len(paths))
	for n, path := range paths {
		if info, err := os.Stat(path); err == nil {
			owners[n], _ = hostos.InodeOf(info)
		}
	}
	s.User = defaultUser
	s.Group = defaultUser
	if n := slices.IndexFunc(owners, func(o hostos.Inode) bool { return o.UID != 0 }); n >= 0 {
		s.User = owners[n].UID
		s.Group = owners[n].GID
	}
	if slices.ContainsFunc(owners, func(o hostos.Inode) bool { return o.UID != s.User }) {
		s.Notes = append(s.Notes, fmt.Sprintf(
			"in Kubernetes, user %d must own the PoST data: run chown -R %[1]d for its directories", s.User))
	}
}
