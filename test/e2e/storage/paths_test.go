package storage

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// secondPath makes a disk for a machine that seems to have a copy of an identity's data, but shares files with the
// first disk. No worker runs meanwhile.
type secondPath func(s *site, first *disk, m *machine, id string) *disk

// meetSecondPath tries to get rid of either of two disks that depend on each other.
func meetSecondPath(s *site, arrange secondPath) {
	first := s.addNew(s.join("a"), "d1")
	s.fill(first, 1)
	m := first.machine
	if pick(s, "another machine", true, false) {
		m = s.join("b")
	}
	id := s.identities()[0].Id
	for _, stopped := range s.machines {
		stopped.Interrupt()
	}
	second := arrange(s, first, m, id)
	for _, stopped := range s.machines {
		stopped.Launch()
	}
	s.Await("the first disk is back", func() bool {
		_, err := s.cli.Try("disk", "add", first.place(), "--dry-run")
		return err == nil
	})
	s.add(second)
	s.Await("the node sees two copies", func() bool { return len(s.unusedCopies()) > 0 })
	s.requireNoReset(filepath.Join(second.path(), id))

	// The danger begins when the node relies on the second path, and takes the true files for the duplicate.
	s.move("identity", "move", s.pattern(), second.place(), "--yes")
	s.awaitAllOn(second)
	s.Await("the old copy is listed", func() bool {
		return slices.ContainsFunc(s.unusedCopies(), func(c *pb.Copy) bool { return c.Place == first.place() })
	})

	disks := []*disk{first, second}
	s.random.Shuffle(len(disks), func(i, j int) { disks[i], disks[j] = disks[j], disks[i] })
	s.followAdvice("nothing is left to prune", s.hasNothingToPrune)
	s.drainIfPossible(disks[0], disks[1])
	s.drainIfPossible(disks[1], disks[0])
}

// requireNoReset tries to delete what looks like a duplicate by hand.
func (s *site) requireNoReset(dir string) {
	out, err := harness.Command(s.T, "post", "reset", "--dir", dir, "--yes").CombinedOutput()
	require.Error(s, err)
	require.Contains(s, string(out), "belongs to a node")
}

// hasNothingToPrune reports whether the node has said of each unused copy that it must be kept.
func (s *site) hasNothingToPrune() bool {
	return !slices.ContainsFunc(s.unusedCopies(), func(c *pb.Copy) bool {
		isUndecided := strings.Contains(c.Note, "not verified yet")
		return c.Bytes > 0 && (isUndecided || !strings.HasPrefix(c.Note, "keep it"))
	})
}

// drainIfPossible drains a disk until it is removed, or the node has said why it must stay.
func (s *site) drainIfPossible(d, destination *disk) {
	if d.removed || destination.removed {
		return
	}
	s.move(s.mayDelete("disk", "drain", d.place(), "--to", destination.place(), "--keep-device", "--yes")...)
	s.followAdvice("the drain of "+d.place()+" has a verdict", func() bool {
		return d.removed || s.statusOf(d).GetDrainObstacle() != "" && s.hasNothingToPrune()
	})
	s.Logf("removed: %t; obstacle: %s", d.removed, s.statusOf(d).GetDrainObstacle())
	if !d.removed {
		s.cli.Run("disk", "drain", d.place(), "--cancel")
	}
}

// fileOrder generates the order in which label files become shared. The first file comes last, because a scan compares
// only that one, and would leave nothing for a verification to find.
func (s *site) fileOrder() []int {
	return append(slices.DeleteFunc(s.random.Perm(files), func(k int) bool { return k == 0 }), 0)
}

// sharedFiles generates the numbers of half of the label files.
func (s *site) sharedFiles() []int { return s.fileOrder()[:files/2] }

// mountInstead replaces a label file with an empty one, and mounts another file on it.
func (s *site) mountInstead(emptied, mounted *disk, id string, k int) {
	file := filepath.Join(id, labelFile(k))
	require.NoError(s, os.Truncate(filepath.Join(emptied.root, file), 0))
	s.bind(filepath.Join(mounted.root, file), filepath.Join(emptied.path(), file))
}

// plugCopy returns a new disk with a true copy of an identity's data.
func (s *site) plugCopy(first *disk, m *machine, id string) *disk {
	second := s.plug(m, "d2", s.newFileSystem(8))
	harness.Shell(s.T, `cp -r "$1" "$2"`, filepath.Join(first.root, id), second.root)
	return second
}

// copySomeFiles gives a second path true copies of all but a few files, so that it hardly looks like the first.
func (s *site) copySomeFiles(first *disk, root, id string) {
	dir := filepath.Join(root, id)
	require.NoError(s, os.MkdirAll(dir, 0o700))
	shared := pick(s, "shared files", 1, 2, files/2, files)
	for _, k := range s.fileOrder()[shared:] {
		harness.Shell(s.T, `cp --remove-destination "$1" "$2"`, filepath.Join(first.root, id, labelFile(k)), dir)
	}
}

// splitOverTwoDisks moves half of the files to the second disk, and mounts them where they were.
func splitOverTwoDisks(s *site, first *disk, m *machine, id string) *disk {
	second := s.plugCopy(first, m, id)
	moved := s.sharedFiles()
	for k := range files {
		if slices.Contains(moved, k) {
			s.mountInstead(first, second, id, k)
		} else {
			require.NoError(s, os.Remove(filepath.Join(second.root, id, labelFile(k))))
		}
	}
	return second
}

// copyWithBorrowedFiles makes two copies that seem complete. One has half of its files only through mounts.
func copyWithBorrowedFiles(s *site, first *disk, m *machine, id string) *disk {
	second := s.plugCopy(first, m, id)
	borrower, lender := first, second
	if pick(s, "the new copy borrows", true, false) {
		borrower, lender = second, first
	}
	for _, k := range s.sharedFiles() {
		s.mountInstead(borrower, lender, id, k)
	}
	return second
}

// copyOfHardLinks puts the second disk on the file system of the first. Its drain keeps that device.
func copyOfHardLinks(s *site, first *disk, m *machine, id string) *disk {
	root := filepath.Join(first.root, unsearched)
	require.NoError(s, os.Mkdir(root, 0o755))
	harness.Shell(s.T, `cp -rl "$1" "$2"`, filepath.Join(first.root, id), root)
	s.copySomeFiles(first, root, id)
	return s.plug(m, "d2", root)
}

// overlayOfDisk shows the identity's data on a second disk that has none of it.
func overlayOfDisk(s *site, first *disk, m *machine, id string) *disk {
	own := s.newFileSystem(8)
	// The overlay has a secret of its own, as a copy of a directory to a new disk has.
	harness.Shell(s.T, `cd "$1"; mkdir upper work; echo "$2" >"upper/$3"`, own, rand.Text(), postdata.SecretFile)
	second := s.emptyBay(m, "d2", filepath.Join(own, "upper"))
	second.lower = first
	s.copySomeFiles(first, second.root, id)
	options := "lowerdir=" + first.root + ",upperdir=" + second.root + ",workdir=" + filepath.Join(own, "work")
	second.unplug = s.mount("overlay", second.path(), "overlay", 0, options)
	require.FileExists(s, filepath.Join(second.path(), id, labelFile(0)))
	return second
}
