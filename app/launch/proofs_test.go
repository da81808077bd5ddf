package launch

import (
	"database/sql"
	"errors"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// remembered computes each hash once.
type remembered struct {
	post.PowHasher
	hashes sync.Map
}

func (r *remembered) Hash(input []byte) ([32]byte, error) {
	if hash, ok := r.hashes.Load(string(input)); ok {
		return hash.([32]byte), nil
	}
	hash, err := r.PowHasher.Hash(input)
	r.hashes.Store(string(input), hash)
	return hash, err
}

func TestRestart_RefusesEachChangedPostParameter(t *testing.T) {
	needs.Time(t)
	o, _ := stopped(t, "--config", cases+"/config.json")
	n, _ := create(t, o)
	o.TrustPost = true
	for name, change := range map[string]func(*network.PostParams){
		"harder pow":          func(p *network.PostParams) { p.PowDifficulty[0] = 0 },
		"slightly harder pow": func(p *network.PostParams) { p.PowDifficulty[0] = 0x7c },
		"easier pow":          func(p *network.PostParams) { p.PowDifficulty[0] = 0x9f },
		"lower k1":            func(p *network.PostParams) { p.K1-- },
		"higher k1":           func(p *network.PostParams) { p.K1++ },
		"lower k2":            func(p *network.PostParams) { p.K2-- },
		"higher k2":           func(p *network.PostParams) { p.K2++ },
		"scrypt":              func(p *network.PostParams) { p.ScryptN *= 2 },
		"larger unit":         func(p *network.PostParams) { p.LabelsPerUnit++ },
		"smaller unit":        func(p *network.PostParams) { p.LabelsPerUnit-- },
		"fewest units":        func(p *network.PostParams) { p.MinNumUnits = 5 },
		"most units":          func(p *network.PostParams) { p.MaxNumUnits = 1 },
	} {
		changed := *n
		change(&changed.Params.Post)
		require.ErrorIs(t, changed.verifyProofs(t.Context(), &o), oldproofs.ErrChanged, name)
	}
}

func TestRestart_PrunedDatabaseNeedsTrust(t *testing.T) {
	needs.Time(t)
	o, _ := stopped(t, "--config", cases+"/config.json")
	db, err := sql.Open("sqlite", o.Checkpoint)
	require.NoError(t, err)
	_, err = db.ExecContext(t.Context(), "DELETE FROM atx_blobs WHERE id IN (SELECT id FROM atxs WHERE epoch < 20)")
	require.NoError(t, errors.Join(err, db.Close()))
	require.ErrorIs(t, refusal(t, o), errUnverifiable)
	o.TrustPost = true
	create(t, o)
}
