package storage

import (
	"os"
	"strings"

	"github.com/stretchr/testify/require"
)

// twoMachines returns a disk with one identity, and an empty disk of another machine.
func twoMachines(s *site) (source, target *disk) {
	source = s.addNew(s.join("a"), "d1")
	target = s.addNew(s.join("b"), "d1")
	s.fill(source, 1)
	return source, target
}

// unmountSource takes a drained disk away in the middle of its copy.
func unmountSource(s *site) {
	source, target := twoMachines(s)
	s.move("disk", "drain", source.place(), "--to", target.place(), "--rate", lowestRate)
	s.Every(glance).Await("the copy has begun", func() bool { return len(target.find(labelFiles)) > 0 })
	source.unplug()
	s.Await("the copy waits", func() bool {
		return strings.Contains(s.statusOf(source).GetDrainObstacle(), "its move is waiting")
	})
	s.requireRefusal("--yes", s.lastMove...)
	source.unplug = s.bind(source.root, source.path())
	s.followAdvice("the disk is removed", func() bool { return source.removed })
	s.awaitAllOn(target)
	require.NotContains(s, target.machine.Output(), "computing the labels")
}

// flipBits spoils one bit of each copy, in different files. The judge requires the right labels.
func flipBits(s *site) {
	source, target := twoMachines(s)
	s.move("identity", "move", s.pattern(), target.place())
	s.awaitAllOn(target)
	for k, d := range []*disk{source, target} {
		file, err := os.OpenFile(d.find(labelFile(k))[0], os.O_RDWR, 0)
		require.NoError(s, err)
		content, offset := make([]byte, 1), s.random.Int64N(fileSize)
		_, err = file.ReadAt(content, offset)
		require.NoError(s, err)
		content[0] ^= 1
		_, err = file.WriteAt(content, offset)
		require.NoError(s, err)
		require.NoError(s, file.Close())
	}
	s.move("disk", "drain", source.place(), "--to", target.place())
	s.followAdvice("the disk is removed", func() bool { return source.removed })
}

// killNewWorker makes an identity prove with the copy that it has left.
func killNewWorker(s *site) {
	source, target := twoMachines(s)
	s.move("identity", "move", s.pattern(), target.place())
	s.awaitAllOn(target)
	target.machine.Kill()
	s.Await("the old copy is used", func() bool { return s.areAllOn(source) })
	target.machine.Launch()
	s.awaitAllOn(target)
}
