package lint

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const tableSizes = "internal/testutil/aging/tables.tsv"

func TestTables_HaveAStatedSize(t *testing.T) {
	creation := regexp.MustCompile(`CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?([\w.]+)`)
	created := []string{"schema_version"} // Go creates it
	for file, text := range sqlFiles(t) {
		if !strings.HasSuffix(file, ".up.sql") || strings.Contains(file, "/testdata/") {
			continue
		}
		schema := "" // the tables of the platform are in several schemas
		if strings.HasPrefix(file, "services/") {
			schema = strings.Split(file, "/")[1] + "."
		}
		for _, table := range creation.FindAllStringSubmatch(text, -1) {
			created = append(created, schema+table[1])
		}
	}
	assert.ElementsMatch(t, created, tablesWithSize(t), "%s must state the size of each table once", tableSizes)
}

// tablesWithSize returns the tables whose bound, retention or growth is stated.
func tablesWithSize(t *testing.T) (tables []string) {
	text, err := fs.ReadFile(repository(), tableSizes)
	require.NoError(t, err)
	rowWithSize := regexp.MustCompile(`(?m)^([\w.]+)\t(?:bounded|pruned|grows)\t.+$`)
	for _, row := range rowWithSize.FindAllStringSubmatch(string(text), -1) {
		tables = append(tables, row[1])
	}
	return tables
}
