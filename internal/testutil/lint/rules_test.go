package lint

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// impure has the packages that pure packages must not import.
var impure = []string{
	"net", "os", "context", "database/sql", "log", "io/ioutil", "sync", "math/rand", "math/rand/v2", "crypto/rand",
	"github.com/jackc/pgx", "github.com/nats-io", "github.com/prometheus", "runtime/debug", "syscall", "time/tzdata",
}

func under(dir string, tops []string) bool {
	return slices.ContainsFunc(tops, func(top string) bool { return dir == top || strings.HasPrefix(dir, top+"/") })
}

func isPure(dir string) bool {
	return strings.HasPrefix(dir, "pkg/") || dir == "internal/farm" || dir == "internal/farm/forecast"
}

func TestPurePackages_NoIO(t *testing.T) {
	for _, f := range sources(t) {
		if !isPure(f.dir()) || f.isTest() {
			continue
		}
		for _, path := range f.imports() {
			if path == "sync" && f.dir() == "pkg/codec" {
				continue // a pool of buffers, which does not affect results
			}
			if path == "sync" && ast.IsGenerated(f.ast) {
				continue // protobuf compresses its descriptors once
			}
			if path == "net/netip" {
				continue // values only
			}
			require.False(t, under(path, impure), "%s is pure and imports %s", f.path, path)
		}
	}
}

func TestPurePackages_NoClockOrGoroutine(t *testing.T) {
	for _, f := range sources(t) {
		if !isPure(f.dir()) || f.isTest() {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GoStmt:
				t.Errorf("%s is pure and starts a goroutine", f.path)
			case *ast.SelectorExpr:
				if pkg, ok := n.X.(*ast.Ident); ok && pkg.Name == "time" &&
					slices.Contains([]string{
						"Now", "Since", "Until", "After", "Sleep", "NewTimer", "NewTicker", "AfterFunc",
					}, n.Sel.Name) {
					t.Errorf("%s is pure and calls time.%s", f.path, n.Sel.Name)
				}
			}
			return true
		})
	}
}

// serviceOf returns the service of a directory below services/.
func serviceOf(dir string) (string, bool) {
	rest, ok := strings.CutPrefix(dir, "services/")
	name, _, _ := strings.Cut(rest, "/")
	return name, ok
}

func TestPackages_HaveComments(t *testing.T) {
	docs, dirs := make(map[string]bool), make(map[string]bool)
	for _, f := range sources(t) {
		if f.isTest() || strings.HasPrefix(f.dir(), "cmd/") || f.ast.Name.Name == "main" {
			continue
		}
		dirs[f.dir()] = true
		if strings.HasSuffix(f.path, "/doc.go") && f.ast.Doc != nil {
			docs[f.dir()] = true
		}
	}
	for dir := range dirs {
		require.True(t, docs[dir], "%s has no doc.go with a package comment", dir)
	}
}

// No other package than internal/contract has strings that look like subjects, or are subjects of it.
func TestSubjects_OnlyInContract(t *testing.T) {
	pattern := regexp.MustCompile(`^(gossip|sync|fetch)\.(in|out)?\.?[a-z0-9_*>]+$`)
	dotted := regexp.MustCompile(`^[a-z_]+(\.[A-Za-z0-9_*>-]+)+$`)
	declared := make(map[string]bool)
	all := sources(t)
	for _, f := range all {
		if f.dir() == "internal/contract" && !f.isTest() {
			f.eachString(func(text string) {
				if dotted.MatchString(text) {
					declared[text] = true
				}
			})
		}
	}
	require.Contains(t, declared, "state.execute", "the pattern must match subjects")
	for _, f := range all {
		if f.isTest() || f.dir() == "internal/contract" || f.dir() == "internal/testutil/lint" {
			continue
		}
		f.eachString(func(text string) {
			if pattern.MatchString(text) || declared[text] {
				t.Errorf("%s has the subject %q; use internal/contract", f.path, text)
			}
		})
	}
}

// write matches a statement that changes a table of a named schema.
var write = regexp.MustCompile(
	`(?i)\b(?:insert\s+into|update|delete\s+from|copy|truncate(?:\s+table)?)\s+([a-z_]+)\.[a-z_]+`)

func TestTables_OneWriter(t *testing.T) {
	owners := []string{"activation", "consensus", "state", "poet", "gossip", "bootstrap"}
	check := func(path, text string) {
		for _, m := range write.FindAllStringSubmatch(text, -1) {
			schema := strings.ToLower(m[1])
			if !slices.Contains(owners, schema) {
				continue
			}
			own, ok := serviceOf(pathDir(path))
			require.True(t, ok && own == schema, "%s writes to schema %s, which only services/%s may",
				path, schema, schema)
		}
	}
	for path, text := range sqlFiles(t) {
		if !strings.Contains(path, "/testdata/") { // tests may write any table
			check(path, text)
		}
	}
	for _, f := range sources(t) {
		if f.isTest() || f.dir() == "internal/testutil/lint" {
			continue
		}
		f.eachString(func(text string) { check(f.path, text) })
	}
}

// Small files are written with internal/platform/atomicfile: on a full disk, other functions leave an empty file.
func TestFiles_WrittenAtomically(t *testing.T) {
	tools := []string{
		"internal/platform/atomicfile", "deploy/monitoring", "tools",
		"app/history/historytest", "internal/platform/store/storetest",
	}
	for _, f := range sources(t) {
		if f.isTest() || under(f.dir(), tools) {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if sel, ok := n.(*ast.SelectorExpr); ok {
				if pkg, ok := sel.X.(*ast.Ident); ok && pkg.Name == "os" &&
					(sel.Sel.Name == "WriteFile" || sel.Sel.Name == "Create") {
					t.Errorf("%s calls os.%s; use internal/platform/atomicfile", f.path, sel.Sel.Name)
				}
			}
			return true
		})
	}
}

// Tests must not sleep, except with synctest, where time is virtual.
func TestTests_NoSleep(t *testing.T) {
	for _, f := range sources(t) {
		if !f.isTest() && f.dir() != "test/e2e/harness" || slices.Contains(f.imports(), "testing/synctest") {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if sel, ok := n.(*ast.SelectorExpr); ok {
				if pkg, ok := sel.X.(*ast.Ident); ok && pkg.Name == "time" && sel.Sel.Name == "Sleep" {
					t.Errorf("%s sleeps; wait for the condition", f.path)
				}
			}
			return true
		})
	}
}

var searchInError = regexp.MustCompile(`strings\.(Contains|HasPrefix|HasSuffix)\([\w.(]*\.(Error\(\)|Message\b)`)

func TestErrors_ToldApartByTextInOnePlace(t *testing.T) {
	require.Regexp(t, searchInError, `strings.Contains(strings.ToLower(err.Error()), "full")`)
	for _, f := range sources(t) {
		if f.isProgram() && f.dir() != "internal/platform/errtext" && searchInError.MatchString(f.text) {
			t.Errorf("%s searches the text of an error; use its type, or internal/platform/errtext", f.path)
		}
	}
}

func TestOpenTelemetry_OnlyInThePlatform(t *testing.T) {
	for _, f := range sources(t) {
		if !f.isProgram() || under(f.dir(), []string{"internal/platform"}) {
			continue
		}
		for _, path := range f.imports() {
			require.False(t, under(path, []string{"go.opentelemetry.io"}), "%s imports %s", f.path, path)
		}
	}
}
