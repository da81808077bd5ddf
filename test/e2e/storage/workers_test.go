package storage

import (
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

// joinWithEqualNames has machines that were made from one image. Only their certificates tell them apart.
func joinWithEqualNames(s *site) {
	first := s.addNew(s.join("a"), "d1")
	second := s.addNew(s.join("b"), "d1")
	s.fill(first, 1)
	s.requireRefusal("several disks have the name", "disk", "drain", "d1")
	s.requireOneUse(second.machine)

	clone := s.newMachine(second.machine.name, "")
	harness.Shell(s.T, `cp -r "$1" "$2"`, second.machine.Dir, clone.Dir)
	clone.Args = append(clone.Args, "--name", first.machine.name)
	clone.Launch()
	require.Error(s, clone.Wait(), "a machine has chosen its name")

	s.move("worker", "drain", first.machine.name, "--to", second.machine.name)
	s.Await("the old copy is deleted", func() bool {
		s.repeatIfAdvised()
		s.pruneIfAdvised()
		return len(first.find("postdata_*")) == 0 && len(s.unusedCopies()) == 0
	})
	s.followAdvice("the first machine is empty", func() bool { return first.removed })
	s.Await("the empty disk is no longer listed", func() bool { return s.statusOf(first) == nil })
	s.revoke(first.machine)
	s.requireRefusal("--yes", "worker", "revoke", second.machine.name)
	s.cli.Run("identity", "check-data", "--disk", second.place())
}

// requireOneUse requires that the token of a machine lets no other machine in.
func (s *site) requireOneUse(joined *machine) {
	thief := s.newMachine(joined.name, joined.token)
	thief.Launch()
	require.Error(s, thief.Wait(), "a token has worked twice")
}

// revoke locks a machine out, which must learn why.
func (s *site) revoke(m *machine) {
	s.cli.Run("worker", "revoke", m.name)
	s.Await(m.name+" knows that it is revoked", func() bool { return strings.Contains(m.Output(), "revoked") })
	s.requireRefusal("revoked", "worker", "invite", m.name, "--role", "gpu")
	s.requireRefusal("no storage worker is running", "disk", "add", m.name+":d9")
}
