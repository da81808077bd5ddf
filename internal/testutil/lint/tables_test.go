package lint

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDocs_StateTheSizeOfEachTable(t *testing.T) {
	creation := regexp.MustCompile(`CREATE (?:UNLOGGED )?TABLE (\w+)`)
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
	assert.ElementsMatch(t, created, tablesWithSize(t), "docs/data.md must state the size of each table once")
}

// tablesWithSize returns the tables whose bound, retention or growth is documented, with the schema of their section.
func tablesWithSize(t *testing.T) (tables []string) {
	page, err := fs.ReadFile(repository(), "docs/data.md")
	require.NoError(t, err)
	heading := regexp.MustCompile("^The schema `(\\w+)`")
	rowWithSize := regexp.MustCompile(`(?m)^\|([^|]+)\|[^|]+\| \*\*(?:Bounded|Pruned|Grows)\*\*.+ \|$`)
	name := regexp.MustCompile(`[\w.]+`)
	for section := range strings.SplitSeq(string(page), "\n## ") {
		schema := ""
		if match := heading.FindStringSubmatch(section); match != nil {
			schema = match[1] + "."
		}
		for _, row := range rowWithSize.FindAllStringSubmatch(section, -1) {
			for _, table := range name.FindAllString(row[1], -1) {
				tables = append(tables, schema+table)
			}
		}
	}
	return tables
}
