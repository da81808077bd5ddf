package tasks

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

var (
	openStates  = []string{"waiting", "running"}
	endedStates = []string{"completed", "failed", "cancelled"}
)

type documentedTransition struct {
	from []string
	to   string
}

// documentedTransitions reads the table in transitions.go.
func documentedTransitions(t *testing.T) map[string]documentedTransition {
	doc, err := os.ReadFile("transitions.go")
	require.NoError(t, err)
	expand := strings.NewReplacer("open", strings.Join(openStates, ","), "ended", strings.Join(endedStates, ","))
	rows := regexp.MustCompile(`(?m)^//\t(\w+) +(\S+) +(\w+)`).FindAllStringSubmatch(string(doc), -1)
	table := make(map[string]documentedTransition)
	for _, row := range rows[1:] {
		table[row[1]] = documentedTransition{from: strings.Split(expand.Replace(row[2]), ","), to: row[3]}
	}
	return table
}

func TestTransitions_DoWhatTheDocumentationSays(t *testing.T) {
	const (
		taskInEachState = `DELETE FROM tasks;
			INSERT INTO tasks (kind, node_id, key, input, state, worker, heartbeat, result, ended_at)
			SELECT 'K2Pow', sha256(''), s::text::bytea, '', s, CASE s WHEN 'running' THEN 'w' END, clock.now(),
				CASE s WHEN 'completed' THEN ''::bytea END, CASE WHEN s > 'running' THEN clock.now() END
			FROM unnest(enum_range(NULL::task_state)) AS s`
		selectAll = "WITH chosen AS (SELECT *, false AS worker_lost, '' AS disk, '' AS place FROM tasks)"
	)
	pool := storetest.Open(t, storetest.URL(t, schema), schema.Name)
	args := pgx.NamedArgs{
		"worker": "w", "error": "", "error_class": "", "delay_ms": 0, "done": 0, "created_at": time.Now(),
	}
	for name, documented := range documentedTransitions(t) {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, store.Exec(t.Context(), pool, taskInEachState))
			changed, err := pool.Exec(t.Context(), selectAll+statement(name), args)
			require.NoError(t, err)
			require.EqualValues(t, len(documented.from), changed.RowsAffected())
			after, err := store.Map[string, string](t.Context(), pool, "SELECT encode(key, 'escape'), state FROM tasks")
			require.NoError(t, err)
			for _, before := range documented.from {
				require.Equal(t, documented.to, after[before], before)
			}
		})
	}
}

func TestTransitions_NoOtherStatementChangesAState(t *testing.T) {
	assignments := regexp.MustCompile(`(?s)\bSET\b.*?(\bWHERE\b|$)`)
	var changing []string
	for name, text := range store.MustLoadStatements(sqlFiles) {
		if strings.Contains(strings.Join(assignments.FindAllString(text, -1), ""), "state =") {
			changing = append(changing, name)
		}
	}
	require.ElementsMatch(t, slices.Collect(maps.Keys(documentedTransitions(t))), changing)
}
