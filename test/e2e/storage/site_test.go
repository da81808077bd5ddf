package storage

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	patience = 4 * time.Minute
	poll     = 500 * time.Millisecond
)

// site is the machines and disks of one scenario. Other sites share its node, so each drain names its destination.
type site struct {
	*testing.T
	*farm
	harness.Waiter
	cli    harness.CLI
	name   string
	random *rand.Rand

	machines []*machine
	disks    []*disk
	// unmounts undo the mounts through which workers see the physical disks.
	unmounts []func()
	// lastMove is the last command that moves identities.
	lastMove []string
	// labels has the right content of each label file, by the id of its identity and by its name.
	labels map[string]map[string][]byte
}

// machine is a storage worker.
type machine struct {
	*harness.Node
	name, token string
}

func (m *machine) String() string { return m.name }

func pick[T any](s *site, what string, choices ...T) T {
	choice := choices[s.random.IntN(len(choices))]
	s.Logf("chosen %s: %v", what, choice)
	return choice
}

// move runs a command that moves identities.
func (s *site) move(args ...string) {
	s.Helper()
	s.lastMove = args
	s.cli.Run(args...)
}

// mayDelete adds, half of the time, the confirmation to delete the old copies to a command that moves identities.
func (s *site) mayDelete(args ...string) []string {
	return append(args, pick(s, "confirmation", nil, []string{"--delete", "--yes"})...)
}

func (s *site) requireRefusal(why string, args ...string) {
	s.Helper()
	out, err := s.cli.Try(args...)
	require.Error(s, err)
	require.Contains(s, out, why)
}

func (s *site) describe() string {
	subjects := [][]string{{"disk", "list"}, {"disk", "copies"}, {"worker", "tasks"}, {"identity", "list"}}
	for _, subject := range subjects {
		_, _ = s.cli.Try(subject...)
	}
	return "the state of the farm is above"
}

// invite returns the token for a new machine.
func (s *site) invite(name string) string {
	words := strings.Fields(harness.Stdout(s.T, "worker", "invite", name, "--data-dir", s.node.Dir))
	require.Equal(s, []string{"smeshery", "run", "storage-worker", s.listener, "--token"}, words[:len(words)-1])
	return words[len(words)-1]
}

// newMachine returns a machine that has not been started.
func (s *site) newMachine(name, token string) *machine {
	worker := harness.NewNode(s.T, filepath.Join(s.TempDir(), "worker"), "run", "storage-worker", s.listener,
		"--token", token, "--copy-listener", "127.0.0.1:0", "--metrics-listener", "127.0.0.1:0",
		"--disk-root", diskRoot(name), "--smeshing-opts-maxfilesize", fmt.Sprint(fileSize))
	return &machine{Node: worker, name: name, token: token}
}

// join returns a running machine without disks.
func (s *site) join(suffix string) *machine {
	name := s.name + "-" + suffix
	m := s.newMachine(name, s.invite(name))
	s.machines = append(s.machines, m)
	m.Launch()
	s.Await(name+" runs", func() bool {
		return slices.ContainsFunc(s.work().GetWorkers(), func(w *pb.Worker) bool { return w.Place == name })
	})
	return m
}

// work returns the node's view of all sites; nil while the node does not answer.
func (s *site) work() *pb.Work {
	work, _ := s.api.GetWork(s.Context(), new(pb.GetWorkRequest))
	return work
}

// identities returns those of this site.
func (s *site) identities() []*pb.Identity {
	all, _ := s.api.ListIdentities(s.Context(), new(pb.ListIdentitiesRequest))
	return slices.DeleteFunc(all.GetIdentities(), func(i *pb.Identity) bool {
		return !strings.HasPrefix(i.Name, s.name+"-")
	})
}

func (s *site) pattern() string { return s.name + "-*" }

// fill creates the identities of the site, and remembers their labels.
func (s *site) fill(d *disk, count int) {
	s.cli.Run("disk", "fill", d.place(), "--units", "1", "--count", fmt.Sprint(count), "--prefix", s.name, "--yes")
	s.Await("the identities exist", func() bool { return len(s.identities()) == count })
	s.awaitAllOn(d)
	s.rememberLabels(d)
}

func (s *site) rememberLabels(d *disk) {
	for _, identity := range s.identities() {
		s.labels[identity.Id] = make(map[string][]byte)
		for k := range files {
			content, err := os.ReadFile(filepath.Join(d.root, identity.Id, labelFile(k)))
			require.NoError(s, err)
			require.Len(s, content, fileSize)
			s.labels[identity.Id][labelFile(k)] = content
		}
	}
}

// awaitAllOn waits until all identities use complete data on a disk.
func (s *site) awaitAllOn(d *disk) {
	s.Helper()
	s.Await("all identities are on "+d.place(), func() bool {
		s.repeatIfAdvised()
		return s.areAllOn(d)
	})
}

func (s *site) areAllOn(d *disk) bool {
	identities := s.identities()
	return len(identities) > 0 && !slices.ContainsFunc(identities, func(i *pb.Identity) bool {
		data := i.GetStorage()
		isThere := data.GetStorageWorker() == d.machine.name && data.GetDisk() == d.bay
		return !isThere || !data.GetComplete() || data.GetError() != ""
	})
}

// followAdvice does all that the node suggests for the site, until a condition holds.
func (s *site) followAdvice(what string, holds func() bool) {
	s.Helper()
	s.Await(what, func() bool {
		s.repeatIfAdvised()
		s.pruneIfAdvised()
		s.removeIfAdvised()
		return holds()
	})
}

// repeatIfAdvised resumes a move whose new copy has not proved in time, which also happens on a busy machine.
func (s *site) repeatIfAdvised() {
	isStuck := func(i *pb.Identity) bool { return strings.Contains(i.GetStorage().GetChange(), "repeat the command") }
	if slices.ContainsFunc(s.identities(), isStuck) {
		_, _ = s.cli.Try(s.lastMove...) // the advice stays if this fails
	}
}

func (s *site) pruneIfAdvised() (pruned bool) {
	for _, c := range s.unusedCopies() {
		if strings.Contains(c.Note, "smeshery disk prune") {
			_, err := s.cli.Try("disk", "prune", c.Place, "--yes") // the advice may be outdated by now
			return err == nil
		}
	}
	return false
}

func (s *site) removeIfAdvised() {
	for _, d := range s.disks {
		drain := s.statusOf(d).GetDrain()
		if !d.removed && drain != nil && drain.Done == drain.Total {
			s.Logf("%s can be removed", d.place())
			s.remove(d)
		}
	}
}

func (s *site) unusedCopies() []*pb.Copy {
	return slices.DeleteFunc(s.work().GetCopies(), func(c *pb.Copy) bool { return s.labels[c.Identity] == nil })
}

// statusOf returns what the node says about a disk; nil if it does not list it.
func (s *site) statusOf(d *disk) *pb.Disk {
	for _, status := range s.work().GetDisks() {
		if status.Place == d.place() {
			return status
		}
	}
	return nil
}

// judge ends a scenario. It requires each label file on a physical disk, where no mount can pretend it.
func (s *site) judge() {
	for _, m := range s.machines {
		m.Interrupt()
	}
	for _, unmount := range slices.Backward(s.unmounts) {
		unmount()
	}
	for id, labels := range s.labels {
		for name, content := range labels {
			hasIt := func(d *disk) bool { return d.hasFile(name, content) }
			require.True(s, slices.ContainsFunc(s.disks, hasIt), "LOST: %s of %s", name, id)
		}
	}
	for _, d := range s.disks {
		// An overlay lists no files in a directory whose lower half is gone, so no worker can put those back.
		hasLostLowerDisk := d.lower != nil && d.lower.removed
		if !hasLostLowerDisk {
			require.Empty(s, d.find(hiddenFiles))
		}
	}
}
