package faults

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workerport"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func deleteLabelFile(s *site) (repair func()) {
	path, identity := s.labelFile()
	require.NoError(s, os.Remove(path))
	return func() { s.cli.Run("identity", "initialize", identity) }
}

func truncateLabelFile(s *site) (repair func()) {
	path, _ := s.labelFile()
	labels, err := os.ReadFile(path)
	require.NoError(s, err)
	require.NoError(s, os.Truncate(path, fileBytes/2))
	return func() { require.NoError(s, os.WriteFile(path, labels, 0o600)) }
}

func emptyMetadata(s *site) (repair func()) {
	path, identity := s.labelFile()
	require.NoError(s, os.Truncate(filepath.Join(filepath.Dir(path), post.MetadataFile), 0))
	return func() { s.cli.Run("identity", "initialize", identity) }
}

func moveDataAway(s *site) (repair func()) {
	path, _ := s.labelFile()
	dir, away := filepath.Dir(path), filepath.Join(s.TempDir(), "data")
	harness.Shell(s.T, `mv "$1" "$2"`, dir, away)
	return func() { harness.Shell(s.T, `mv "$1" "$2"`, away, dir) }
}

func unmountDisk(s *site) (repair func()) {
	s.unmount()
	return func() { s.disk.Bind(s.bay) }
}

func hangDisk(s *site) (repair func()) { return smalldisk.Hang(s.T, s.bay) }

// fillDisk takes the free space away that the node has promised to an identity.
func fillDisk(s *site) (repair func()) {
	path, identity := s.labelFile()
	require.NoError(s, os.Remove(path))
	s.Await("the node misses the file", func() bool { return s.identity(identity).GetNote() != "" })
	s.disk.Fill()
	s.cli.Run("identity", "initialize", identity)
	return s.disk.Free
}

func createTooMuch(s *site) (repair func()) {
	s.cli.Run("identity", "create", "large.key", "--units", "16")
	bay := filepath.Join(s.diskRoot, "second")
	require.NoError(s, os.Mkdir(bay, 0o755))
	return func() { smalldisk.New(s.T, 4*diskMiB).Bind(bay) }
}

func bringForeignData(s *site) (repair func()) {
	dir := filepath.Join(s.bay, "foreign")
	harness.Stdout(s.T, "post", "init", "--preset", "standalone", "--dir", dir, "--num-units", "1", "--yes",
		"--labels-per-unit", strconv.Itoa(unitBytes/post.LabelSize), "--scrypt-n", "2",
		"--id", strings.Repeat("ab", 32), "--commitment", strings.Repeat("cd", 32))
	return func() { require.NoError(s, os.RemoveAll(dir)) }
}

func requestFewerUnits(s *site) (repair func()) { return s.restart("--smeshing-opts-numunits", "1") }

func killWorker(s *site) (repair func()) {
	s.addWorker()
	s.worker.Kill()
	return s.worker.Launch
}

func freezeWorker(s *site) (repair func()) {
	s.addWorker()
	return s.freeze(s.worker.PID())
}

func stopWorker(s *site) (repair func()) {
	s.addWorker()
	s.worker.Interrupt()
	return s.worker.Launch
}

func mistypeNodeAddress(s *site) (repair func()) {
	s.addWorker()
	address := slices.Index(s.worker.Args, s.workerListener)
	restartWith := func(listener string) {
		s.worker.Interrupt()
		s.worker.Args[address] = listener
		s.worker.Launch()
	}
	restartWith(porttest.Reserve(s.T))
	return func() { restartWith(s.workerListener) }
}

// replaceCertificate lets another key join with the name of a running worker.
func replaceCertificate(s *site) (repair func()) {
	s.addWorker()
	invite := func() string {
		command := strings.Fields(harness.Stdout(s.T, "worker", "invite", "rack", "--data-dir", s.node.Dir))
		return command[slices.Index(command, "--token")+1]
	}
	token, err := enrollment.ParseToken(invite())
	require.NoError(s, err)
	_, err = workerport.Join(s.Context(), s.workerListener, token, contract.StorageRole, s.TempDir())
	require.NoError(s, err)
	return func() {
		s.worker.Interrupt()
		s.worker.Args = append(s.worker.Args, "--token", invite())
		s.worker.Launch()
	}
}

// blockCopies lets a worker name a port at which it cannot be reached.
func blockCopies(s *site) (repair func()) {
	open, closed := porttest.Reserve(s.T), porttest.Reserve(s.T)
	s.addWorker("--copy-listener", open, "--copy-address", closed)
	s.cli.Run("identity", "move", "remote.key", "own")
	return func() {
		s.worker.Interrupt()
		s.worker.Args = append(s.worker.Args, "--copy-address", open)
		s.worker.Launch()
	}
}

func (s *site) freeze(pid int) (resume func()) {
	require.NoError(s, syscall.Kill(pid, syscall.SIGSTOP))
	return func() { require.NoError(s, syscall.Kill(pid, syscall.SIGCONT)) }
}
