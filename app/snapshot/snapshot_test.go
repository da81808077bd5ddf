package snapshot

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"iter"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestImport_RealNode(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	before := w.structure()
	// The ATXs are spread over a large table, and most blobs have other rowids.
	historytest.Exec(t, w.file, "UPDATE atxs SET rowid = rowid * 1024 - rowid % 2 WHERE rowid > 9")
	w.o.Sample, w.o.DatabaseDir = 300, t.TempDir()
	report := w.mustImport(w.file)
	require.EqualValues(t, 125, report.Tip)
	require.Regexp(t, "^68423b7e.*c4ec$",
		w.texts("SELECT encode(state_root, 'hex') FROM state.layers WHERE layer = 125")[0])
	require.Equal(t, [2]int{221, 300}, [2]int{report.ATXs, report.Ballots})
	require.Empty(t, report.Notes)
	require.Equal(t, before, w.structure())
	require.Equal(t, []string{"125"}, w.texts("SELECT layer::text FROM state.listed"))
	w.requireSame(w.file)
	w.requireSameFiles(w.file, w.exportForGoSpacemesh())

	const url = "http://127.0.0.1:1/is-not-requested"
	left := newWorkspace(w.o.WorkDir, url, nil) // of an import that was killed at its end
	require.NoError(t, left.open())
	left.close()
	_, err := Import(t.Context(), url, w.o)
	require.ErrorIs(t, err, ErrHistory)
	require.NoDirExists(t, left.dir)
	_, err = Load(t.Context(), w.o.Database, w.open(w.file), nil)
	require.ErrorIs(t, err, ErrHistory)
	require.ErrorIs(t, Discard(t.Context(), w.o.Database, nil), ErrNoImport)
	_, err = Export(t.Context(), w.o.Database, w.file, nil)
	require.ErrorIs(t, err, fs.ErrExist)
	_, err = ExportForGoSpacemesh(t.Context(), w.o.Database, w.file, nil)
	require.ErrorIs(t, err, gospacemesh.ErrNotEmpty)
	w.texts("UPDATE consensus.network SET retained = 9 RETURNING ''")
	_, err = Export(t.Context(), w.o.Database, w.file+".pruned", nil)
	require.ErrorIs(t, err, ErrPruned)
}

// The node was restored from a checkpoint, which had a merged ATX and a malicious marriage.
func TestImport_RestoredNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	path := w.changed(`INSERT INTO recovery VALUES (1, 200);
		DELETE FROM layers WHERE id > 7; UPDATE layers SET id = 199;
		DELETE FROM blocks; DELETE FROM ballots; DELETE FROM transactions; DELETE FROM atx_blobs;
		UPDATE atxs SET received = 0, weight = NULL;
		INSERT INTO posts SELECT id, randomblob(32), NULL, 1, 7, epoch FROM atxs LIMIT 1;
		INSERT INTO marriages SELECT pubkey, 1, id, 0, pubkey, randomblob(64) FROM atxs LIMIT 1;
		INSERT INTO malfeasance SELECT pubkey, id, 0, NULL, NULL FROM marriages`)
	require.EqualValues(t, 199, w.mustImport(path).Tip)
	w.requireSame(path)
	w.requireSameFiles(path, w.exportForGoSpacemesh())

	next := newWorld(t)
	require.EqualValues(t, 199, next.mustImport(w.export("history.db")).Tip)
	next.requireSame(path)
}

// A node that has run before the import would otherwise wait for a witness of all epochs, which peers may have pruned.
func TestImport_ForgetsWhatTheEmptyDatabaseCameWith(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.o.Sample = 10
	require.NotEmpty(t, w.texts("INSERT INTO gossip.witnessed_epochs VALUES (0) RETURNING epoch::text"))
	w.mustImport(w.file)
	require.Empty(t, w.texts("SELECT epoch::text FROM gossip.witnessed_epochs"))
}

// The checks of an import are the same for both formats, so this repeats only one case of each check.
func TestImport_RejectsDamagedExport(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before, export := w.structure(), w.converted(w.file)
	w.o.Sample = 221
	for change, expected := range map[string]string{
		"PRAGMA user_version = 2":                                       "has format version 2",
		"UPDATE account_versions SET balance = 1 WHERE layer = 0":       "different genesis accounts",
		"UPDATE layers SET mesh_hash = randomblob(32) WHERE layer = 60": "the hash of layer 60",
		"UPDATE layers SET rowid = 1000 WHERE layer = 60":               "the hash of layer 61",
		"UPDATE blocks SET rowid = 1000 WHERE layer = 60":               "expected rows in ascending order",
		"UPDATE atxs SET weight = weight + 1 WHERE rowid = 50":          "the weight of ATX",
		"UPDATE atxs SET bytes = NULL WHERE rowid = 50":                 "are missing",
		"DELETE FROM poet_proofs":                                       "the PoET proof of ATX",
	} {
		_, err := Import(t.Context(), w.changedCopy(export, change), w.o)
		require.ErrorContains(t, err, expected, change)
	}
	require.Equal(t, before, w.structure())
}

func TestImport_RejectsBeforeAnyChange(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	before := w.structure()
	// flip changes the byte of a column that is n bytes before its end.
	flip := func(table, column string, n int) string {
		return fmt.Sprintf(`UPDATE %[1]s SET %[2]s = CAST(substr(%[2]s, 1, length(%[2]s) - %[3]d - 1) ||
			iif(substr(%[2]s, -%[3]d - 1, 1) = x'01', x'02', x'01') || substr(%[2]s, length(%[2]s) - %[3]d + 1) AS BLOB)
			WHERE rowid = 50`, table, column, n)
	}
	w.o.Sample = 221
	for _, c := range []struct {
		change string
		err    error
		text   string
	}{
		{"UPDATE accounts SET balance = 1 WHERE layer_updated = 0", ErrGenesis, "genesis accounts"},
		{"UPDATE layers SET aggregated_hash = randomblob(32) WHERE id = 60", ErrDamaged, "layer 60"},
		{"UPDATE layers SET aggregated_hash = randomblob(32) WHERE id = 125", ErrDamaged, "layer 125"},
		{"UPDATE layers SET applied_block = zeroblob(20) WHERE id = 30", ErrDamaged, "layer 30"},
		{"DELETE FROM layers WHERE id = 60", ErrDamaged, "layer 61"},
		{"DELETE FROM blocks WHERE layer = 40", ErrDamaged, "layer 40"},
		{flip("blocks", "block", 0), ErrDamaged, "block"},
		{flip("atx_blobs", "atx", 0), ErrDamaged, "signatures are invalid"},
		{"UPDATE atxs SET weight = weight + 1 WHERE rowid = 50", ErrDamaged, "weight"},
		{"DELETE FROM atx_blobs WHERE rowid = 50", ErrDamaged, "are missing"},
		{"DELETE FROM poets", ErrDamaged, "PoET"},
	} {
		_, err := Import(t.Context(), w.changed(c.change), w.o)
		require.ErrorIs(t, err, c.err, c.change)
		require.ErrorContains(t, err, c.text)
	}
	_, err := Import(t.Context(), w.file+".mistyped", w.o)
	require.ErrorIs(t, err, fs.ErrNotExist)
	w.o.Network.Post.PowDifficulty[0] = 0
	_, err = Import(t.Context(), w.file, w.o)
	require.ErrorIs(t, err, oldproofs.ErrChanged)
	w.o.Network.Genesis.ExtraData = "other"
	_, err = Import(t.Context(), w.file, w.o)
	require.ErrorIs(t, err, ErrGenesis)
	require.Equal(t, before, w.structure())
}

// The other node was stopped while it applied a layer, or had not yet rewritten the hashes of unverified layers.
func TestImport_LeavesOutUnfinishedLayers(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	report := w.mustImport(w.changed(`UPDATE blocks SET validity = NULL WHERE layer > 19;
		UPDATE layers SET aggregated_hash = randomblob(32) WHERE id = 21`))
	require.EqualValues(t, 20, report.Tip)
	require.Len(t, report.Notes, 1)
	for _, table := range []string{
		"state.layers", "state.accounts", "state.rewards", "state.results",
		"(SELECT layer FROM consensus.layers WHERE processed OR aggregated_hash IS NOT NULL) AS l",
	} {
		require.Equal(t, []string{"true"}, w.texts("SELECT (max(layer) <= 20)::text FROM "+table), table)
	}
}

// A node that has just synced or healed has applied what the ballots decide, while its newest hashes still follow hare.
func TestImport_LeavesOutLayersInWhichHareWasOutvoted(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	const layer = 124
	rehash := func(previous *wire.Hash32, abstain bool) string {
		hash := tortoise.OpinionHash(previous, abstain, nil)
		return fmt.Sprintf("aggregated_hash = x'%x'", hash[:])
	}
	for name, change := range map[string]func(previous *wire.Hash32) string{
		"hare has not ended":    func(previous *wire.Hash32) string { return rehash(previous, true) },
		"hare has no block":     func(previous *wire.Hash32) string { return rehash(previous, false) },
		"hare's block has lost": func(*wire.Hash32) string { return "applied_block = zeroblob(20)" },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			var previous *wire.Hash32
			for l, err := range w.open(w.file).Layers(t.Context()) {
				require.NoError(t, err)
				if l.Layer == layer-1 {
					previous = l.Aggregated
				}
			}
			file := w.changed(fmt.Sprintf("UPDATE layers SET %s WHERE id = %d", change(previous), layer))
			report := w.mustImport(file)
			require.EqualValues(t, layer-1, report.Tip)
			require.Len(t, report.Notes, 1)
			require.Equal(t, []string{"123"}, w.texts("SELECT max(layer)::text FROM consensus.block_validity"))
		})
	}
}

// interrupt loads a file in small batches, and cancels that at the first progress for which stop is true.
func (w *world) interrupt(path string, stop func(step string, done int64) bool) (*Report, error) {
	ctx, cancel := context.WithCancel(w.Context())
	defer cancel()
	s, err := connect(ctx, w.o.Database, func(step string, done, _ int64) {
		if stop(step, done) {
			cancel()
		}
	})
	require.NoError(w, err)
	defer s.close(ctx)
	s.batchBytes = 64 << 10
	return s.load(ctx, w.open(path))
}

func TestLoad_Resumes(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	before := w.structure()
	interrupted := make(map[string]int64)
	for {
		first := make(map[string]int64)
		report, err := w.interrupt(w.file, func(step string, done int64) bool {
			if _, found := first[step]; !found {
				first[step] = done
			}
			if done == 0 || interrupted[step] > 0 || step == "checking layer hashes" ||
				strings.HasPrefix(step, "waiting") {
				return false
			}
			interrupted[step] = done
			return true
		})
		if at, found := first["loading atxs"]; found && at > 0 {
			require.Equal(t, interrupted["loading atxs"], at)
		}
		if err == nil {
			require.True(t, report.Resumed)
			break
		}
		require.ErrorIs(t, err, context.Canceled)
		require.ErrorIs(t, bulk.CheckComplete(t.Context(), w.admin), bulk.ErrIncomplete)
	}
	require.Greater(t, len(interrupted), 10)
	require.Less(t, interrupted["loading atxs"], int64(221))
	require.Equal(t, before, w.structure())
	w.requireSame(w.file)
}

// localRows returns the rows of some tables about local identities.
func (w *world) localRows() []string {
	return w.texts(`SELECT t::text FROM activation.signing_records t UNION ALL SELECT t::text FROM activation.audit t
		UNION ALL SELECT t::text FROM activation.signing_database t
		UNION ALL SELECT t::text FROM activation.awaited_atxs t UNION ALL SELECT t::text FROM activation.preserved t
		UNION ALL SELECT t::text FROM activation.initializations t UNION ALL SELECT t::text FROM consensus.built t`)
}

// secret is in all rows of addLocalRows.
const secret = "only this node may have 32 bytes"

func (w *world) addLocalRows() []string {
	_, err := w.admin.Exec(w.Context(), strings.ReplaceAll(`
		INSERT INTO activation.signing_records (node_id, marks) VALUES ($s, $s);
		INSERT INTO activation.audit (node_id, event, hash) VALUES ($s, 'signed', $s);
		INSERT INTO activation.awaited_atxs VALUES ($s, $s, 3);
		INSERT INTO activation.preserved (id, received, blob) VALUES ($s, 1, $s);
		INSERT INTO activation.initializations (node_id, commitment, units) VALUES ($s, $s, 4);
		INSERT INTO consensus.built VALUES ($s, 7)`, "$s", "'"+secret+"'"))
	require.NoError(w, err)
	return w.localRows()
}

func TestLoad_Unfinished(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	before, local := w.structure(), w.addLocalRows()
	inBallots := func(step string, done int64) bool { return step == "loading ballots" && done > 0 }
	_, err := w.interrupt(w.file, inBallots)
	require.ErrorIs(t, err, context.Canceled)

	_, err = node.Start(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, w.o.Database), Network: w.o.Network, Now: time.Now,
	})
	require.ErrorIs(t, err, bulk.ErrIncomplete)
	_, err = Export(t.Context(), w.o.Database, filepath.Join(t.TempDir(), "history.db"), nil)
	require.ErrorIs(t, err, bulk.ErrIncomplete)

	require.NoError(t, Discard(t.Context(), w.o.Database, nil))
	require.Equal(t, before, w.structure())
	require.Empty(t, w.texts("SELECT id::text FROM activation.atxs UNION SELECT ref::text FROM activation.poet_proofs"))
	require.Equal(t, local, w.localRows())

	// An object outside the sample is damaged. Another snapshot replaces the part that was loaded.
	_, err = Import(t.Context(), w.changed("UPDATE ballots SET layer = layer + 1 WHERE rowid = 9"), w.o)
	require.ErrorIs(t, err, ErrDamaged)
	require.False(t, w.mustImport(w.file).Resumed)
	w.requireSame(w.file)
	require.Equal(t, local, w.localRows())
}

func TestLoad_RefusesRunningNode(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	reader, err := store.Open(t.Context(), store.Config{URL: storetest.Services(t, w.o.Database), ReadOnly: true})
	require.NoError(t, err)
	defer reader.Close()
	_, err = Import(t.Context(), w.file, w.o)
	require.ErrorIs(t, err, bulk.ErrInUse)
	require.NoError(t, bulk.CheckComplete(t.Context(), w.admin))
}

func TestExport_HasNothingLocal(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	w.mustImport(w.file)
	without := w.read(w.export("history.db"))
	w.addLocalRows()
	with := w.read(w.export("history.db"))
	require.False(t, bytes.Contains(with, []byte(secret)))
	require.True(t, bytes.Equal(without, with), "local rows change no byte")

	// Keys are files, which Export cannot find: it has only a URL. And it reads no other tables than these.
	queries, err := sqlFiles.ReadFile("sql/export.sql")
	require.NoError(t, err)
	tables := regexp.MustCompile(`\b(activation|consensus|state|gossip|poet)\.\w+`).FindAllString(string(queries), -1)
	slices.Sort(tables)
	require.Equal(t, strings.Fields(`activation.atx_blobs activation.atx_total activation.atxs
		activation.malfeasance_v2 activation.malicious activation.marriages activation.merged_posts
		activation.poet_proofs consensus.activesets consensus.ballots consensus.beacons consensus.block_validity
		consensus.certificates consensus.layers state.accounts state.blocks state.genesis state.layers state.results
		state.rewards state.transactions`), slices.Compact(tables))
}

func TestImport_ResumesCompressedDownload(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	other := newWorld(t)
	other.mustImport(other.file)
	file := other.read(other.export("history.db.zst"))
	var mu sync.Mutex
	var ranges []string
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		mu.Lock()
		ranges = append(ranges, r.Header.Get("Range"))
		mu.Unlock()
		content := file
		if r.URL.Path == "/short" {
			content = file[:len(file)/2]
		}
		http.ServeContent(out, r, "", time.Unix(1e9, 0), bytes.NewReader(content))
	}))
	defer server.Close()

	w := newWorld(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	sum := sha256.Sum256(file)
	w.o.Sample, w.o.SHA256 = 10, sum[:]
	o, loaded := w.o, int64(0)
	o.Progress = func(step string, done, _ int64) {
		if step == Downloading && done > 100_000 {
			loaded = done
			cancel()
		}
	}
	_, err := Import(ctx, server.URL, o)
	require.ErrorIs(t, err, context.Canceled)
	require.ErrorContains(t, err, "snapshot discard")
	require.ErrorIs(t, bulk.CheckComplete(t.Context(), w.admin), bulk.ErrIncomplete, "no node may start now")
	sumOfShort := sha256.Sum256(file[:len(file)/2])
	o.Progress, o.WorkDir, o.SHA256 = nil, t.TempDir(), sumOfShort[:]
	_, err = Import(t.Context(), server.URL+"/short", o)
	require.ErrorIs(t, err, ErrDamaged)

	require.Equal(t, 826, w.mustImport(server.URL).Rows[history.Ballots])
	mu.Lock()
	defer mu.Unlock()
	require.Equal(t, []string{"", "", fmt.Sprintf("bytes=%d-", loaded-1)}, ranges)
	w.requireSame(w.file)
	left, err := os.ReadDir(w.o.WorkDir)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestImport_RequestsAgainAfterErrorPage(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	answers := make(chan []byte, 2)
	answers <- []byte("<html>Please try again later.</html>")
	answers <- w.read(w.file)
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		_, _ = out.Write(<-answers)
	}))
	defer server.Close()
	close(answers)
	sum := sha256.Sum256(w.read(w.file))
	w.o.SHA256 = sum[:]
	_, err := Import(t.Context(), server.URL, w.o)
	require.ErrorIs(t, err, ErrDamaged)
	w.mustImport(server.URL)
}

// twice has its first ATX twice.
type twice struct{ history.Rows }

func (s twice) Count(k history.Kind) int {
	if k == history.ATXs {
		return s.Rows.Count(k) + 1
	}
	return s.Rows.Count(k)
}

func (s twice) ATXs(ctx context.Context) iter.Seq2[history.ATX, error] {
	return func(yield func(history.ATX, error) bool) {
		first := true
		for a, err := range s.Rows.ATXs(ctx) {
			if first && !yield(a, err) || !yield(a, err) {
				return
			}
			first = false
		}
	}
}

func TestLoad_RejectsForgedATXs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, err := Load(t.Context(), w.o.Database, twice{w.open(w.file)}, nil)
	require.ErrorContains(t, err, "more than once")
	_, err = Import(t.Context(), w.changed(`UPDATE atxs SET received = 0 WHERE rowid = 50;
		DELETE FROM atx_blobs WHERE id IN (SELECT id FROM atxs WHERE received = 0)`), w.o)
	require.ErrorContains(t, err, "there was no checkpoint")
	require.ErrorIs(t, bulk.CheckComplete(t.Context(), w.admin), bulk.ErrIncomplete)
}

func TestImport_ChecksDiskSpace(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		out.Header().Set("Content-Length", fmt.Sprint(int64(1)<<60))
	}))
	defer server.Close()
	_, err := Import(t.Context(), server.URL, Options{
		Database: storetest.URL(t), WorkDir: t.TempDir(), SHA256: make([]byte, sha256.Size),
	})
	require.ErrorIs(t, err, ErrSpace)
}

func TestImport_ForgedBalancesChangeTheChecksum(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	published := w.changed("SELECT 1")
	sum := sha256.Sum256(w.read(published))
	forged := w.changed("UPDATE accounts SET balance = balance + 1 WHERE layer_updated > 20")
	server := httptest.NewServer(http.FileServer(http.Dir("/")))
	defer server.Close()
	require.NoError(t, os.WriteFile(published+"-wal", []byte("it could change any row"), 0o600))
	w.o.SHA256 = sum[:]
	for _, from := range []string{forged, server.URL + forged, published} {
		_, err := Import(t.Context(), from, w.o)
		require.ErrorIs(t, err, download.ErrChecksum)
		require.NoError(t, bulk.CheckComplete(t.Context(), w.admin))
	}
	require.Equal(t, w.o.SHA256, w.mustImport(server.URL+published).SHA256)
}

func TestImport_RefusesPlainHTTPWithoutChecksum(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		http.ServeFile(out, r, w.file)
	}))
	defer server.Close()
	_, err := Import(t.Context(), server.URL, w.o)
	require.ErrorIs(t, err, download.ErrPlainHTTP)
	require.ErrorContains(t, err, "--sha256")
	require.NoError(t, bulk.CheckComplete(t.Context(), w.admin), "the node may still start")
}
