package lint

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestSQL_NoStatementInGo(t *testing.T) {
	// These compute the names of their tables, which cannot be parameters.
	computed := []string{"internal/platform/store/check.go", "services/activation/internal/db/restore.go"}
	inline := regexp.MustCompile(`^\s*(SELECT|INSERT|UPDATE|DELETE|WITH)\s+[^/\s]`)
	for _, f := range sources(t) {
		usesSQLite := under(f.dir(), []string{"app/history", "app/gospacemesh"})
		if !f.isProgram() || slices.Contains(computed, f.path) || usesSQLite {
			continue
		}
		f.eachString(func(text string) {
			if inline.MatchString(text) {
				t.Errorf("%s: move %.40q to a file in the directory sql", f.path, text)
			}
		})
	}
}

// A name is looked up when its statement runs, so a wrong name on a rare path would be noticed late.
func TestSQL_NamesExist(t *testing.T) {
	defined := make(map[[2]string]bool)
	for file, text := range sqlFiles(t) {
		for _, name := range statementName.FindAllStringSubmatch(text, -1) {
			defined[[2]string{pathDir(pathDir(file)), name[1]}] = true
		}
	}
	use := regexp.MustCompile(`statement\("(\w+)"\)`)
	for _, f := range sources(t) {
		for _, name := range use.FindAllStringSubmatch(f.text, -1) {
			if !defined[[2]string{f.dir(), name[1]}] {
				t.Errorf("%s: no statement is named %s", f.path, name[1])
			}
		}
	}
}

func TestSQL_RowsAreReadByStore(t *testing.T) {
	// The second file decodes the millions of ATXs of a start from raw values.
	exempt := []string{"internal/platform/store/rows.go", "internal/domain/read/activation/epoch.go"}
	for _, f := range sources(t) {
		if f.isProgram() && !slices.Contains(exempt, f.path) && strings.Contains(f.text, ".Query(ctx") {
			t.Errorf("%s: read rows with store.Query", f.path)
		}
	}
}
