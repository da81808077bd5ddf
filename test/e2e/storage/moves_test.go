package storage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// glance is short enough to see a task at work: a worker hides files for at least one heartbeat.
const glance = 100 * time.Millisecond

// victim chooses the process that is killed within the tasks of a move.
type victim func(node *harness.Node, source, target *machine) *harness.Node

func nodeIsKilled(node *harness.Node, _, _ *machine) *harness.Node { return node }

func sourceIsKilled(_ *harness.Node, source, _ *machine) *harness.Node { return source.Node }

func targetIsKilled(_ *harness.Node, _, target *machine) *harness.Node { return target.Node }

// moveBetweenMachines kills a process while labels are copied, and again while the old ones are hidden.
func moveBetweenMachines(s *site, choose victim) {
	source := s.addNew(s.join("a"), "d1")
	target := s.addNew(s.join("b"), "d1")
	s.fill(source, 2)
	killed := choose(s.node, source.machine, target.machine)

	command := pick(s, "command",
		[]string{"identity", "move", s.pattern(), target.place()},
		[]string{"disk", "drain", source.place(), "--to", target.place()},
		[]string{"worker", "drain", source.machine.name, "--to", target.machine.name})
	s.requireRefusal("--yes", append(command, "--delete")...)
	command = s.mayDelete(command...)
	s.cli.Run(append(command, "--dry-run")...)
	s.move(append(command, "--rate", lowestRate)...)
	begun := pick(s, "files before the kill", 1, files/2, files)
	s.Every(glance).Await("the copy has begun", func() bool { return len(target.find(labelFiles)) >= begun })
	s.killAndStart(killed)

	hidesByItself := command[1] == "drain" || slices.Contains(command, "--delete")
	if !hidesByItself {
		s.awaitAllOn(target)
		s.Await("a prune is advised", s.pruneIfAdvised)
	}
	s.awaitHidden(source, func() {
		s.repeatIfAdvised()
		if killed == s.node { // its crash has withdrawn the confirmation
			s.pruneIfAdvised()
		}
	})
	s.killAndStart(killed)

	s.followAdvice("the old disk is empty", func() bool { return len(source.find("postdata_*")) == 0 })
	s.awaitAllOn(target)
	require.NotContains(s, target.machine.Output(), "computing the labels")
	require.NotContains(s, source.machine.Output(), `msg="task failed"`)
}

func (s *site) killAndStart(process *harness.Node) {
	process.Kill()
	process.Launch()
	if process == s.node {
		process.Await()
	}
}

// awaitHidden follows advice only now and then, because a call to a busy node can last longer than files are hidden.
func (s *site) awaitHidden(d *disk, followAdvice func()) {
	s.Helper()
	const adviceInterval = 15 * time.Second
	followed := time.Now()
	s.Every(glance).Await("files are hidden", func() bool {
		if time.Since(followed) > adviceInterval {
			followAdvice()
			followed = time.Now()
		}
		return len(d.find(hiddenFiles)) > 0
	})
}

// drainPartition drains one half of a device. The other half has the most free space, but leaves the machine with it.
func drainPartition(s *site) {
	m := s.join("a")
	first, second := s.newPartitions()
	drained := s.add(s.plug(m, "d1", first))
	neighbour := s.plug(pick(s, "machine of the second partition", m, s.join("b")), "d2", second)
	neighbour.device = drained.device
	s.add(neighbour)
	s.fill(drained, 1)
	s.requireRefusal("same physical device", "disk", "replace", drained.place(), "--with", neighbour.place())

	healthy := s.addNew(neighbour.machine, "d3")
	s.move("disk", "drain", drained.place(), "--to", neighbour.machine.name)
	s.followAdvice("the device is removed", func() bool { return drained.removed })
	s.awaitAllOn(healthy)
}

// drainReadOnlyDisk has a disk whose files cannot be hidden, as after errors of its file system.
func drainReadOnlyDisk(s *site) {
	failing := smalldisk.New(s.T, 8)
	source := s.add(s.plug(s.join("a"), "d1", failing.Dir))
	s.fill(source, 1)
	target := s.addNew(pick(s, "machine of the new disk", source.machine, s.join("b")), "d2")
	s.Await("the disk has no open files for writing", func() bool { return remountReadOnly(failing.Dir) == nil })
	s.Await("the disk is read-only", func() bool { return s.statusOf(source).GetReadOnly() })

	s.move(s.mayDelete("disk", "drain", source.place(), "--to", target.place())...)
	s.followAdvice("the node asks for an unmount", func() bool {
		return strings.Contains(s.statusOf(source).GetDrainObstacle(), "unmount its disk")
	})
	source.unplug()
	failing.ReadOnly(false) // so that it can be wiped
	s.followAdvice("the disk is removed", func() bool { return source.removed })
	s.awaitAllOn(target)
}

// turnReadOnlyWhileHidden has a disk whose files keep their hidden names, because it fails during their verification.
func turnReadOnlyWhileHidden(s *site) {
	failing := smalldisk.New(s.T, 8)
	source := s.add(s.plug(s.join("a"), "d1", failing.Dir))
	s.fill(source, 1)
	target := s.addNew(s.join("b"), "d1")
	s.move("disk", "drain", source.place(), "--to", target.place())
	s.awaitHidden(source, s.repeatIfAdvised)
	source.machine.Kill()
	require.NoError(s, remountReadOnly(failing.Dir))
	require.NotEmpty(s, source.find(hiddenFiles))
	source.machine.Launch()

	s.followAdvice("the node asks for an unmount", func() bool {
		return strings.Contains(s.statusOf(source).GetDrainObstacle(), "unmount its disk")
	})
	source.unplug()
	failing.ReadOnly(false) // so that it can be wiped
	s.followAdvice("the disk is removed", func() bool { return source.removed })
	s.awaitAllOn(target)
}

func remountReadOnly(root string) error {
	return unix.Mount("", root, "", unix.MS_REMOUNT|unix.MS_RDONLY, "")
}

// moveThroughNode moves an identity to a disk of the node's own worker, and back.
func moveThroughNode(s *site) {
	remote := s.addNew(s.join("a"), "d1")
	s.fill(remote, 1)
	own := s.addNew(&machine{Node: s.node}, s.name)
	for _, move := range [][2]*disk{{remote, own}, {own, remote}} {
		from, to := move[0], move[1]
		s.move(s.mayDelete("identity", "move", s.pattern(), to.place())...)
		s.followAdvice("the old copy is deleted", func() bool { return len(from.find("postdata_*")) == 0 })
		s.awaitAllOn(to)
	}
	s.requireRefusal("unmount it first", "disk", "forget", own.place(), "--yes")
	own.unplug()
	s.Await("the empty disk is no longer listed", func() bool { return s.statusOf(own) == nil })
}

// replaceDeadDisk loses all labels. The same ones must be computed again, although the placement names the dead disk.
func replaceDeadDisk(s *site, inSameBay bool) {
	m := s.join("a")
	dead := s.addNew(m, "d1")
	s.fill(dead, 2)
	if inSameBay {
		s.remove(dead)
	} else { // the next process has never seen the disk
		m.Interrupt()
		s.remove(dead)
		m.Launch()
	}
	s.Await("the disk is missed", func() bool {
		return strings.Contains(s.statusOf(dead).GetError(), "no disk is mounted")
	})
	s.requireRefusal("move them first", "disk", "forget", dead.place(), "--yes")

	command := []string{"disk", "replace", dead.place()}
	var successor *disk
	if inSameBay {
		s.requireRefusal("no disk is mounted", command...)
		successor = s.plug(m, dead.bay, dead.root) // it is wiped, and has the same number, as a new drive would get
	} else {
		successor = s.addNew(s.join("b"), "d1")
		command = append(command, "--with", successor.place())
	}
	s.requireRefusal("--yes", command...)
	s.cli.Run(append(command, "--yes")...)
	s.awaitAllOn(successor)
	if inSameBay { // the successor dies too, while the first disk is still listed
		s.requireRefusal("is still mounted", command...)
		s.remove(successor)
		third := s.plug(m, dead.bay, s.newFileSystem(8))
		s.keepNumber(third)
		require.Contains(s, s.cli.Run(append(command, "--yes")...), "to reinitialize: 2")
		s.awaitAllOn(third)
		return
	}
	s.cli.Run("disk", "forget", dead.place(), "--yes")
	s.Await("the dead disk is forgotten", func() bool { return s.statusOf(dead) == nil })
}

// shareFileSystem gives two machines a directory each on one file system, which has free space for three identities.
func shareFileSystem(s *site) {
	shared := s.newFileSystem(4)
	var disks []*disk
	for _, name := range []string{"a", "b"} {
		root := filepath.Join(shared, name)
		require.NoError(s, os.Mkdir(root, 0o755))
		disks = append(disks, s.add(s.plug(s.join(name), "d1", root)))
	}
	fill := func(d *disk, count string) []string {
		return []string{"disk", "fill", d.place(), "--units", "1", "--count", count, "--yes"}
	}
	s.requireRefusal("at most 3 more identities", fill(disks[0], "4")...)
	s.cli.Run(fill(disks[0], "2")...)
	s.requireRefusal("at most 1 more identity", fill(disks[1], "2")...)
	s.cli.Run(fill(disks[1], "1")...)
	s.Await("all identities are complete", func() bool {
		complete := 0
		for _, identity := range s.identities() {
			if identity.GetStorage().GetComplete() {
				complete++
			}
		}
		return complete == 3
	})
}

// addUnmountedDisk has a new disk whose mount fails at first.
func addUnmountedDisk(s *site) {
	m := s.join("a")
	d := s.emptyBay(m, "d1", s.newFileSystem(8))
	s.requireRefusal("no disk is mounted", "disk", "add", d.place(), "--yes")

	m.Args = append(m.Args, "--disk", d.bay+"="+d.path())
	s.killAndStart(m.Node)
	s.Await("the bay is listed", func() bool { return s.statusOf(d).GetError() != "" })
	require.Contains(s, s.statusOf(d).GetError(), "system disk")
	s.requireRefusal("--allow-system-disk", "disk", "add", d.place(), "--yes")
	s.cli.Run("identity", "create", s.name+"-1.key", "--units", "1", "--placement", d.place())
	s.Await("the identity exists", func() bool { return len(s.identities()) == 1 })

	d.unplug = s.bind(d.root, d.path())
	s.keepNumber(d)
	s.awaitAllOn(d)
	s.rememberLabels(d)
	d.unplug()
	onSystemDisk, err := os.ReadDir(d.path())
	require.NoError(s, err)
	require.Empty(s, onSystemDisk)
}
