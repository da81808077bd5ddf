package poet

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// requireRound has a round with so many members closed and proved, and requires that clients get the valid proof.
func requireRound(t *testing.T, members, clients int) {
	w := newWorld(t)
	rows := storetest.Open(t, w.url, "poet")
	_, err := rows.Exec(t.Context(), fmt.Sprintf(`INSERT INTO rounds (round) VALUES (0);
		INSERT INTO registrations
		SELECT 0, int8send(n) || substring(sha256('') FOR 24), sha256(int8send(n))
		FROM generate_series(0::bigint, %d - 1) AS n`, members))
	require.NoError(t, err)
	s, _ := w.start(nil)
	w.begin(s, 0)
	w.clock.Set(s.schedule.RoundEnd(0))
	require.Eventually(t, func() bool {
		return rows.QueryRow(t.Context(), "SELECT FROM proofs").Scan() == nil
	}, 10*time.Minute, 10*time.Millisecond)

	var downloads actor.Group
	for client := range clients {
		downloads.Spawn(func() { assert.NoError(t, download(s, members, client == 0)) })
	}
	downloads.Join()
}

func download(s *Service, members int, verify bool) error {
	response, err := http.Get(fmt.Sprintf("http://%s/v1/proofs/0", s.Addr()))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var statement poet.Statement
	var last poet.Node
	proof, err := rest.ReadProof(response.Body, func(member poet.Node) {
		last = member
		if verify {
			statement.Add(member)
		}
	})
	if err != nil || last != sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(members-1))) {
		return fmt.Errorf("last member %x: %w", last, err)
	}
	if !verify {
		return nil
	}
	return poet.VerifyMessage(&wire.PoetProofMessage{
		PoetProof: proof.Proof, PoetServiceID: proof.Pubkey, RoundID: "0", Statement: wire.Hash32(statement.Bytes()),
	})
}

func TestRound_OfSeveralPieces(t *testing.T) { requireRound(t, 2<<14, 3) }

// The rows of 3 million members alone take longer than a test may.
func TestRound_Largest(t *testing.T) {
	needs.Suite(t)
	requireRound(t, 1_200_000, 4)
}
