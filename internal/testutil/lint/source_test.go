package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

const module = "github.com/smeshery/smeshery"

// goFile is a parsed source file.
type goFile struct {
	path string // slash-separated, relative to the root of the repository
	ast  *ast.File
	text string
}

func (f goFile) dir() string  { return pathDir(f.path) }
func (f goFile) isTest() bool { return strings.HasSuffix(f.path, "_test.go") }

// isProgram reports whether the file is part of a program, and not of a test or of what only tests and generators use.
func (f goFile) isProgram() bool {
	outside := []string{"internal/testutil", "tools", "test", "deploy"}
	return !f.isTest() && !under(f.dir(), outside) && !strings.HasSuffix(f.dir(), "test")
}

// position returns the file and the line of a node, for messages.
func (f goFile) position(node ast.Node) string {
	before := f.text[:node.Pos()-f.ast.FileStart]
	return f.path + ":" + strconv.Itoa(1+strings.Count(before, "\n"))
}

// imports returns the import paths of the file.
func (f goFile) imports() []string {
	out := make([]string, 0, len(f.ast.Imports))
	for _, spec := range f.ast.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		out = append(out, path)
	}
	return out
}

// eachString visits all string literals, except import paths.
func (f goFile) eachString(visit func(text string)) {
	ast.Inspect(f.ast, func(n ast.Node) bool {
		if _, ok := n.(*ast.ImportSpec); ok {
			return false
		}
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			if text, err := strconv.Unquote(lit.Value); err == nil {
				visit(text)
			}
		}
		return true
	})
}

func pathDir(p string) string { return filepath.ToSlash(filepath.Dir(p)) }

// sources parses all Go files of the repository.
func sources(t *testing.T) []goFile {
	t.Helper()
	files, err := parse()
	require.NoError(t, err)
	require.Greater(t, len(files), 20, "no source files found")
	return files
}

var parse = sync.OnceValues(func() ([]goFile, error) {
	root := filepath.Join("..", "..", "..")
	var files []goFile
	set := token.NewFileSet()
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() && path != root &&
			(strings.HasPrefix(name, ".") && name != ".." || name == "testdata" || name == "bin") {
			return filepath.SkipDir
		}
		if d.IsDir() || filepath.Ext(name) != ".go" {
			return nil
		}
		raw, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		parsed, err := parser.ParseFile(set, path, raw, parser.ParseComments)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(root, path)
		files = append(files, goFile{path: filepath.ToSlash(rel), ast: parsed, text: string(raw)})
		return err
	})
	return files, err
})

// sqlFiles reads all .sql files below app, services, internal, pkg and test/bench.
func sqlFiles(t *testing.T) map[string]string {
	t.Helper()
	root := filepath.Join("..", "..", "..")
	out := make(map[string]string)
	for _, top := range []string{"app", "services", "internal", "pkg", "test/bench"} {
		err := filepath.WalkDir(filepath.Join(root, top), func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || filepath.Ext(path) != ".sql" {
				return err
			}
			raw, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			rel, err := filepath.Rel(root, path)
			out[filepath.ToSlash(rel)] = string(raw)
			return err
		})
		require.NoError(t, err)
	}
	return out
}
