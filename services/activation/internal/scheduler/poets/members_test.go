package poets

import (
	"context"
	"encoding/binary"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/poet/roundstore"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// challengeOf returns challenges of which several have the same first bytes.
func challengeOf(i int) (c poet.Node) {
	binary.BigEndian.PutUint64(c[:], uint64(i%1_000_003/3)*0x9e3779b97f4a7c15)
	binary.BigEndian.PutUint64(c[8:], uint64(i))
	return c
}

func requireProofsOfTree(t *testing.T, count int) {
	m, all := new(members), make([]poet.Node, count)
	defer m.file.Close()
	for i := range all {
		all[i] = challengeOf(i % 2500) // the first of equal ones counts
		m.add(all[i])
	}
	tree := poettest.NewTree(all)
	root, _ := tree.Root()
	require.Equal(t, root, m.finish(), count)
	for _, i := range []int{0, 1, blockSize - 1, blockSize, 2 * blockSize, count - 1, count} {
		expected, ok := tree.ProveChallenge(challengeOf(i))
		proof, err := m.prove(challengeOf(i))
		if !ok {
			require.ErrorIs(t, err, ErrNotMember)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, expected, proof, "%d of %d", i, count)
	}
}

func TestMembers_HaveTheProofsOfTheWholeTree(t *testing.T) {
	for _, count := range []int{0, 1, 5, blockSize, blockSize + 1, 2 * blockSize, 2*blockSize + 3, 4*blockSize + 1} {
		requireProofsOfTree(t, count)
	}
}

func TestMembers_WithoutDisk(t *testing.T) {
	t.Setenv("TMPDIR", "/dev/null")
	requireProofsOfTree(t, 2*blockSize+3)
}

func TestFind_Largest(t *testing.T) {
	needs.Suite(t)
	all := func(yield func(poet.Node, error) bool) {
		for i := range rest.MaxMembers {
			if !yield(challengeOf(i), nil) {
				return
			}
		}
	}
	var statement poet.Statement
	for member := range all {
		statement.Add(member)
	}
	dir, err := roundstore.Dir(t.TempDir())
	require.NoError(t, err)
	work, err := roundstore.Open(dir, roundstore.Config{Statement: statement.Bytes()})
	require.NoError(t, err)
	defer work.Close()
	require.NoError(t, work.Work(t.Context(), func() bool { return work.Leaves() >= 1000 }))
	proof := rest.Proof{Pubkey: make([]byte, 32)}
	proof.Proof, err = work.Prove(t.Context(), 1)
	require.NoError(t, err)
	var requests atomic.Int32
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		assert.NoError(t, proof.Write(w, all))
	}))
	defer site.Close()

	servers, err := New([]schedule.Schedule{{PoETs: []string{site.URL}}}, Config{RequestTimeout: time.Hour}, Deps{
		Now: time.Now, Downloaded: func(string, string, uint64) {},
		Store: func(context.Context, wire.PoetProofRef, []byte) error { return nil },
	})
	require.NoError(t, err)
	for i := rest.MaxMembers - 1; i > 0; i -= 7999 {
		m, err := servers.All()[0].Find(t.Context(), 3, "2", wire.Hash32(challengeOf(i)))
		require.NoError(t, err)
		require.NoError(t, poet.VerifyMembership(poet.Node(statement.Bytes()), []poet.Node{challengeOf(i)},
			[]uint64{m.Proof.LeafIndex}, m.Proof.Nodes))
	}
	require.EqualValues(t, 1, requests.Load())
}
