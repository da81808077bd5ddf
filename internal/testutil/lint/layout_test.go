package lint

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

// layers are the folders of the tree from the inside out. A package imports only from its own layer and those before.
var layers = [][]string{
	{"pkg"},
	{"api", "internal/contract"},
	{"internal/platform"},
	{"client"},
	{"internal/farm"},
	{"internal/domain"},
	{"internal/post", "internal/poet"},
	{"services"},
	{"app/config"},
	{"app/node"},
	{"app/history", "app/gospacemesh"},
	{"app/importer", "app/launch", "app/oldproofs", "app/replay", "app/snapshot", "app/testnet"},
	{"app/cli"},
	{"cmd"},
}

// layerOf returns the index of a directory's layer, or -1.
func layerOf(dir string) int {
	return slices.IndexFunc(layers, func(tops []string) bool { return under(dir, tops) })
}

func TestImports_PointInwards(t *testing.T) {
	for _, f := range sources(t) {
		if !f.isProgram() {
			continue
		}
		from := layerOf(f.dir())
		require.GreaterOrEqual(t, from, 0, "%s is outside the layout", f.path)
		for _, imported := range f.imports() {
			inner, ok := strings.CutPrefix(imported, module+"/")
			if to := layerOf(inner); ok && (to < 0 || to > from) {
				t.Errorf("%s imports %s, which is further out", f.path, inner)
			}
		}
	}
}

// This holds for their tests, too.
func TestServices_ImportNoOtherServiceAndNothingOfDeploy(t *testing.T) {
	for _, f := range sources(t) {
		own, found := serviceOf(f.dir())
		for _, imported := range f.imports() {
			inner, ok := strings.CutPrefix(imported, module+"/")
			other, isService := serviceOf(inner)
			if found && ok && (isService && other != own || under(inner, []string{"deploy"})) {
				t.Errorf("service %s imports %s in %s", own, inner, f.path)
			}
		}
	}
}

func TestCmd_HasOnlyMainPackages(t *testing.T) {
	for _, f := range sources(t) {
		if name := f.ast.Name.Name; under(f.dir(), []string{"cmd"}) && name != "main" && name != "main_test" {
			t.Errorf("%s is in package %s; move it to internal", f.path, name)
		}
	}
}

var statementName = regexp.MustCompile(`(?m)^-- name: (.*)$`)

// Statements are in sql/SUBJECT.sql of the package that runs them, and each has a caller there.
func TestSQL_NamedStatements(t *testing.T) {
	literals := make(map[[2]string]bool)
	for _, f := range sources(t) {
		if !f.isTest() {
			f.eachString(func(text string) { literals[[2]string{f.dir(), text}] = true })
		}
	}
	for file, text := range sqlFiles(t) {
		if strings.HasSuffix(file, ".up.sql") || strings.Contains(file, "/testdata/") {
			continue
		}
		dir, ok := strings.CutSuffix(path.Dir(file), "/sql")
		names := statementName.FindAllStringSubmatch(text, -1)
		if !ok || len(names) == 0 {
			t.Errorf("%s must be in a directory sql, and have lines -- name: NAME", file)
		}
		for _, name := range names {
			if !literals[[2]string{dir, name[1]}] {
				t.Errorf("%s: statement %s is not used", file, name[1])
			}
		}
	}
}

// A tab counts as four columns. Markers for controller-gen cannot be continued on another line.
func TestLines_AtMost120Columns(t *testing.T) {
	for _, f := range sources(t) {
		if ast.IsGenerated(f.ast) {
			continue
		}
		for i, line := range strings.Split(f.text, "\n") {
			columns := utf8.RuneCountInString(line) + 3*strings.Count(line, "\t")
			if columns > 120 && !strings.Contains(line, "// +kubebuilder:") {
				t.Errorf("%s:%d has %d columns", f.path, i+1, columns)
			}
		}
	}
}
