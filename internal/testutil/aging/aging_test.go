package aging

import (
	"cmp"
	"context"
	_ "embed"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var (
	//go:embed testdata/history.sql
	historySQL string
	//go:embed testdata/measure.sql
	measureSQL string
	//go:embed tables.tsv
	tablesTSV string
)

func TestStatements_DoNotReadTheHistory(t *testing.T) {
	needs.Time(t)
	conn := agedDatabase(t)
	aged, err := store.Query[string](t.Context(), conn, "SELECT name FROM aged_tables").All()
	require.NoError(t, err)
	require.ElementsMatch(t, growingTables(), aged, "history.sql must fill the tables that grow")

	namesAgedTable := regexp.MustCompile(`\b(` + strings.Join(aged, "|") + `|atxs_of|posts|\w*posts_of)\b`)
	var measured []string
	for _, s := range allStatements(t) {
		text := strings.ReplaceAll(s.text, "'waiting'", "") // the state of a task, and not the table
		if path.Base(s.owner) == "activation" {
			text = strings.ReplaceAll(text, "attempts", "") // a column of tasks, and not the table of consensus
		}
		if namesAgedTable.MatchString(text) {
			measured = append(measured, s.String())
			check(t, conn, s)
		}
	}
	t.Logf("%d statements name a table that grows", len(measured))
	for _, c := range cases {
		assert.Contains(t, measured, c.statement)
	}
	for name := range readHistory {
		assert.Contains(t, measured, name)
	}
}

func agedDatabase(t *testing.T) *pgx.Conn {
	conn, err := pgx.Connect(t.Context(), storetest.URL(t, node.Schemas()...))
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close(context.Background()) })
	for _, script := range []string{historySQL, "VACUUM ANALYZE", measureSQL} {
		_, err := conn.Exec(t.Context(), script)
		require.NoError(t, err)
	}
	return conn
}

// growingTables returns the tables that grow according to tables.tsv, without their schemas.
func growingTables() (names []string) {
	for _, row := range regexp.MustCompile(`(\w+)\tgrows\t`).FindAllStringSubmatch(tablesTSV, -1) {
		names = append(names, row[1])
	}
	return names
}

// check calls a statement with the id that has the whole history, and with an id that has no rows.
func check(t *testing.T, conn *pgx.Conn, s statement) {
	const (
		configure = "SELECT set_config('search_path', $1, false), set_config('plan_cache_mode', $2, false)"
		measure   = "SELECT greatest(public.rows_read($1, $2, public.own()), public.rows_read($1, $2, public.id(-1)))"
	)
	require.NoError(t, store.Exec(t.Context(), conn, configure, path.Base(s.owner), s.planCacheMode()))
	limit := cmp.Or(higherLimits[s.String()], usualLimit)
	for _, call := range s.calls() {
		text, chosen := s.numbered(call)
		rows, err := store.Query[int64](t.Context(), conn, measure, text, chosen).One()
		require.NoError(t, err, "%s needs other arguments; add it to cases", s)
		if readHistory[s.String()] != "" {
			assert.Greater(t, rows, limit, "remove %s from readHistory", s)
		} else {
			assert.LessOrEqual(t, rows, limit, "%s reads too many rows with %v", s, call)
		}
	}
}
