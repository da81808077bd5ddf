package recovery

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

// world is a database with a history, and a server with a checkpoint of it.
type world struct {
	*testing.T
	seed     *seedtest.Seed
	admin    *store.DB
	deps     Deps
	cfg      Config
	file     []byte
	accounts []wire.Account // of the checkpoint
	indexes  []string
	requests atomic.Int32
	handler  http.HandlerFunc
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{T: t, seed: seedtest.Read(t)}
	url := w.seed.Database(t)
	w.admin = storetest.Open(t, url, "")
	w.deps = Deps{
		Database: url, Network: w.seed.Network(), Log: slog.New(slog.DiscardHandler), SessionTimeout: time.Minute,
		Now: func() time.Time { return w.seed.Now().Add(time.Duration(w.requests.Load()) * time.Second) },
	}
	layer := wire.LayerID(w.seed.LatestLayer)
	w.file = w.snapshot(layer)
	var err error
	w.indexes = w.definitions()
	w.accounts, err = state.AllAccountsAt(t.Context(), w.admin, layer, 1000)
	require.NoError(t, err)
	require.NotEmpty(t, w.accounts)
	for i := range w.accounts {
		w.accounts[i].Layer = layer + 1
	}
	w.handler = func(out http.ResponseWriter, _ *http.Request) { _, _ = out.Write(w.file) }
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		w.requests.Add(1)
		w.handler(out, r)
	}))
	t.Cleanup(server.Close)
	w.cfg = Config{URI: server.URL + "/" + checkpoint.Name(layer), Layer: layer + 2, PreserveOwn: true}
	w.exec(`INSERT INTO activation.signing_records (node_id) VALUES ($1)`,
		make([]byte, 32))
	w.exec(`INSERT INTO consensus.built (node_id, layer) VALUES ($1, 7)`, make([]byte, 32))
	return w
}

func (w *world) snapshot(layer wire.LayerID) []byte {
	marriages, err := activation.CheckpointMarriages(w.Context(), w.admin)
	require.NoError(w, err)
	var out bytes.Buffer
	require.NoError(w, checkpoint.Write(&out, layer, 4, checkpoint.Source{
		ATXs:      activation.CheckpointATXs(w.Context(), w.admin),
		Versions:  state.CheckpointVersions(w.Context(), w.admin, layer),
		Marriages: marriages, Malicious: func(wire.NodeID) bool { return false },
	}))
	return out.Bytes()
}

func (w *world) exec(sql string, args ...any) {
	w.Helper()
	_, err := w.admin.Exec(w.Context(), sql, args...)
	require.NoError(w, err, sql)
}

func (w *world) count(sql string) (n int) {
	w.Helper()
	require.NoError(w, w.admin.QueryRow(w.Context(), "SELECT count(*) FROM "+sql).Scan(&n), sql)
	return n
}

// definitions returns the definitions of all indexes of the services.
func (w *world) definitions() (all []string) {
	require.NoError(w, w.admin.QueryRow(w.Context(), `SELECT array_agg(indexdef ORDER BY indexdef) FROM pg_indexes
		WHERE schemaname IN ('activation', 'consensus', 'state')`).Scan(&all))
	return all
}

const backups = "pg_namespace WHERE nspname LIKE 'backup%'"

// checkOld requires the old history.
func (w *world) checkOld() {
	w.Helper()
	require.Zero(w, w.count(backups))
	require.Equal(w, len(w.seed.Blocks), w.count("state.blocks"))
	require.Equal(w, len(w.seed.ATXs), w.count("activation.atxs"))
	require.Equal(w, 1, w.count("consensus.ballots"))
	g, found, err := state.ReadGenesis(w.Context(), w.admin)
	require.NoError(w, err)
	require.True(w, found)
	require.Zero(w, g.Restored)
}

// checkNew requires the checkpoint's state, and the rows of the signing guard.
func (w *world) checkNew() {
	w.Helper()
	accounts, err := state.AllAccountsAt(w.Context(), w.admin, state.Latest, 1000)
	require.NoError(w, err)
	require.Equal(w, w.accounts, accounts)
	require.Equal(w, w.indexes, w.definitions())
	for _, gone := range []string{
		"state.blocks", "state.transactions", "state.rewards", "consensus.ballots",
		"consensus.layers", "activation.malicious",
	} {
		require.Zero(w, w.count(gone), gone)
	}
	require.Positive(w, w.count("activation.atxs"))
	require.Zero(w,
		w.count("activation.atxs WHERE received <> 0 OR weight <> effective_units * tick_count"))
	require.Zero(w, w.count("activation.atx_blobs"))
	require.Equal(w, 1, w.count("activation.signing_records"))
	require.Equal(w, 1, w.count("consensus.built"))
	last, found, err := state.LastApplied(w.Context(), w.admin)
	require.NoError(w, err)
	require.True(w, found)
	require.Equal(w, w.cfg.Layer-1, last)
	for _, s := range seedtest.Schemas() {
		db := storetest.Open(w, w.deps.Database, s.Name)
		require.NoError(w, store.Check(w.Context(), db, s))
		db.Close()
	}
}

func TestRecover_OnlyOnce(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	for range 2 {
		restored, err := Recover(t.Context(), w.cfg, w.deps)
		require.NoError(t, err)
		require.Equal(t, w.cfg.Layer, restored)
		require.EqualValues(t, 1, w.requests.Load())
		require.Equal(t, 3, w.count(backups))
	}
	w.checkNew()
	_, before, _ := bytes.Cut(w.file, []byte(`"atxs"`))
	_, after, found := bytes.Cut(w.snapshot(w.cfg.Layer-1), []byte(`"atxs"`))
	require.True(t, found && bytes.Equal(before, after), "the next checkpoint must be the same")

	// A later checkpoint replaces it, an earlier one does not.
	w.cfg.Layer--
	restored, err := Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	require.Equal(t, w.cfg.Layer+1, restored)
	w.cfg.Layer += 10
	for i := range w.accounts {
		w.accounts[i].Layer = w.cfg.Layer - 1
	}
	restored, err = Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	require.Equal(t, w.cfg.Layer, restored)
	require.Equal(t, 6, w.count(backups))
	w.checkNew()
}

// Processes that start together wait for the one that recovers.
func TestRecover_Concurrently(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	errs := make([]error, 5)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() {
			restored, err := Recover(t.Context(), w.cfg, w.deps)
			if err == nil && restored != w.cfg.Layer {
				err = fmt.Errorf("layer %v", restored)
			}
			errs[i] = err
		})
	}
	all.Wait()
	require.NoError(t, errors.Join(errs...))
	require.EqualValues(t, 1, w.requests.Load())
	w.checkNew()
}

// The session is terminated after more and more statements, as if its process was killed.
func TestRecover_AfterCrash(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	w.exec(`CREATE TABLE public.crash (at bigint);
		CREATE SEQUENCE public.steps;
		CREATE FUNCTION public.crash() RETURNS event_trigger LANGUAGE plpgsql AS $$
		BEGIN
			IF nextval('public.steps') = (SELECT at FROM public.crash) THEN
				PERFORM pg_terminate_backend(pg_backend_pid());
			END IF;
		END $$;
		CREATE EVENT TRIGGER crash ON ddl_command_end EXECUTE FUNCTION public.crash();`)
	crashes := 0
	for at := 1; ; at = at*3/2 + 1 {
		w.exec("DELETE FROM public.crash")
		w.exec("INSERT INTO public.crash SELECT nextval('public.steps') + $1", at)
		restored, err := Recover(t.Context(), w.cfg, w.deps)
		if err == nil {
			require.Equal(t, w.cfg.Layer, restored)
			break
		}
		crashes++
		require.Less(t, at, 100_000, "it fails without a crash: %v", err)
		w.checkOld()
	}
	require.Greater(t, crashes, 5)
	w.checkNew()
}

func TestRecover_CheckpointNotAvailable(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	file := w.handler
	w.handler = http.NotFound
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, download.ErrUnavailable)
	unreachable := w.cfg
	unreachable.URI = "http://127.0.0.1:1/snapshot-1"
	_, err = Recover(t.Context(), unreachable, w.deps)
	require.ErrorIs(t, err, download.ErrUnavailable)
	w.checkOld()

	w.handler = file
	_, err = Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	restored, err := Recover(t.Context(), unreachable, w.deps)
	require.NoError(t, err, "a node that has recovered needs no server")
	require.Equal(t, w.cfg.Layer, restored)
	w.checkNew()
}

func TestRecover_RefusesPlainHTTPWithoutAChecksum(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cfg.URI = "http://checkpoints.invalid/snapshot-1"
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, download.ErrPlainHTTP)
	w.checkOld()
}

// A new node of an existing network cannot start without the checkpoint.
func TestRecover_NewNodeNeedsCheckpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.exec("DELETE FROM state.genesis")
	file := w.handler
	w.handler = http.NotFound
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, ErrNoHistory)
	w.handler = file
	restored, err := Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	require.Equal(t, w.cfg.Layer, restored)
	w.checkNew()
}

func TestRecover_ReturnsErrors(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	good := w.cfg
	send := func(body string) func() {
		return func() { w.handler = func(out http.ResponseWriter, _ *http.Request) { _, _ = out.Write([]byte(body)) } }
	}
	for name, c := range map[string]struct {
		change func()
		err    error
	}{
		"no layer":     {func() { w.cfg.Layer = 0 }, ErrNoLayer},
		"local copy":   {func() { w.cfg.File = "/nonexistent" }, os.ErrNotExist},
		"scheme":       {func() { w.cfg.URI = "file:///etc/passwd" }, download.ErrScheme},
		"empty file":   {send(""), checkpoint.ErrJSON},
		"no JSON":      {send("hello"), checkpoint.ErrJSON},
		"other schema": {send("{}"), checkpoint.ErrSchema},
		"cut short": {func() {
			w.handler = func(out http.ResponseWriter, _ *http.Request) {
				out.Header().Set("Content-Length", "1000000")
				out.Header().Set("ETag", `"a"`)
				_, _ = out.Write(w.file[:100])
			}
		}, io.ErrUnexpectedEOF},
	} {
		w.cfg = good
		c.change()
		_, err := Recover(t.Context(), w.cfg, w.deps)
		require.ErrorIs(t, err, c.err, name)
		w.checkOld()
	}
}

// Services that are connected would continue with the old history.
func TestRecover_WaitsForServices(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	service, err := store.Open(t.Context(), store.Config{
		URL: storetest.Services(t, w.deps.Database), Schema: "consensus",
	})
	require.NoError(t, err)
	w.deps.SessionTimeout = time.Millisecond
	_, err = Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, bulk.ErrInUse)
	w.checkOld()
	w.deps.SessionTimeout = time.Minute
	handler := w.handler
	w.handler = func(out http.ResponseWriter, r *http.Request) {
		handler(out, r)
		time.AfterFunc(100*time.Millisecond, service.Close)
	}
	_, err = Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	w.checkNew()
}

// A file of several batches, with identities at the edges of all ranges in which they are read, is written again
// with the same bytes.
func TestRecover_InBatches(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	layer := w.cfg.Layer - 1
	atxs := func(yield func(checkpoint.ATX, error) bool) {
		for i := range uint32(3 << 12) {
			a := checkpoint.ATX{PublishEpoch: 3, Commitment: wire.ATXID{1}, VRFNonce: 1 << 63, NumUnits: i}
			binary.BigEndian.PutUint32(a.Smesher[:], i/3<<20+[]uint32{0, 1, 1<<20 - 1}[i%3])
			a.ID, a.Units = wire.ATXID(wire.Sum(a.Smesher[:])), map[wire.NodeID]uint32{a.Smesher: 4}
			if i%100 == 0 {
				a.Units[wire.NodeID{31: 1}] = 5
			}
			if !yield(a, nil) {
				return
			}
		}
	}
	var file bytes.Buffer
	require.NoError(t, checkpoint.Write(&file, layer, 4, checkpoint.Source{
		ATXs: atxs, Versions: state.CheckpointVersions(t.Context(), w.admin, layer),
		Malicious: func(wire.NodeID) bool { return false },
	}))
	w.file = file.Bytes()
	require.Greater(t, len(w.file), 4<<20)
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	require.True(t, bytes.Equal(w.file, w.snapshot(layer)))
}

// Duplicates are found by the database, with the results that the vectors of checkpoint.Read require.
func TestRecover_Duplicates(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	good := string(w.file)
	// first returns the first item of a list; twice appends an item to it.
	first := func(list, end string) string {
		_, rest, _ := strings.Cut(good, `"`+list+`":[`)
		return rest[:strings.Index(rest, end)+len(end)]
	}
	twice := func(item, before string) []byte { return []byte(strings.Replace(good, before, ","+item+before, 1)) }
	atx, account := first("atxs", "}}"), first("accounts", "}")
	const afterATXs, afterAccounts = `],"accounts"`, `],"marriages"`
	for _, c := range []struct {
		file []byte
		err  error
	}{
		{twice(account, afterAccounts), checkpoint.ErrStore},
		{twice(strings.Replace(atx, `"epoch":`, `"epoch":1`, 1), afterATXs), checkpoint.ErrStore},
		{twice(atx, afterATXs), checkpoint.ErrSchema},
	} {
		w.file = c.file
		_, err := Recover(t.Context(), w.cfg, w.deps)
		require.ErrorIs(t, err, c.err)
		w.checkOld()
	}

	married := `"marriageAtx":"` + base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{1}, 32)) + `"`
	w.file = twice(strings.Replace(atx, `"marriageAtx":null`, married, 1), afterATXs)
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	w.checkNew()
	_, after, _ := strings.Cut(string(w.snapshot(w.cfg.Layer-1)), `"atxs"`)
	require.True(t, strings.HasSuffix(good, after), "the first one is kept")
	counted, err := activation.CountATXs(t.Context(), w.admin, nil)
	require.NoError(t, err)
	require.EqualValues(t, w.count("activation.atxs"), counted)
}

// The roles of services are not allowed to change schemas.
func TestRecover_RequiresOwnerRole(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.exec(`DO $$ BEGIN CREATE ROLE recovery_service LOGIN; EXCEPTION WHEN duplicate_object OR unique_violation THEN
		NULL; END $$;
		GRANT smeshery_activation, smeshery_consensus, smeshery_state TO recovery_service`)
	w.deps.Database = strings.Replace(w.deps.Database, "user=smeshery", "user=recovery_service", 1)
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, ErrRole)
	w.checkOld()
}

func TestRecover_RequiresMigratedDatabase(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Database = storetest.URL(t)
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, store.ErrSchemaTooOld)
	require.Zero(t, w.requests.Load())
}

func TestRecover_OnlyThePinnedFile(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	w := newWorld(t)
	published, sum := w.file, sha256.Sum256(w.file)
	w.cfg.URI = download.Checksum(sum[:]).Pin(w.cfg.URI)
	w.file = regexp.MustCompile(`"balance":\d+`).ReplaceAll(published, []byte(`"balance":7`))
	_, err := Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, download.ErrChecksum)
	w.checkOld()
	serve := w.handler
	w.handler = http.NotFound
	_, err = Recover(t.Context(), w.cfg, w.deps)
	require.ErrorIs(t, err, download.ErrUnavailable, "withholding it must not keep a node in the old network")
	w.file, w.handler = published, serve
	_, err = Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	w.checkNew()
}
