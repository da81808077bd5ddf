package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// loader is the package with which tests read vectors.
const loader = "github.com/smeshery/smeshery/internal/testutil/vectors"

// suite has the tests to run: those in files that import the loader.
type suite struct {
	packages []string
	tests    []string
}

// findSuite searches the test files below the current directory.
func findSuite() (suite, error) {
	var s suite
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != "." && skipped(path, d.Name()):
			return filepath.SkipDir
		case d.IsDir() || !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		return s.addFile(path)
	})
	slices.Sort(s.packages)
	slices.Sort(s.tests)
	s.packages = slices.Compact(s.packages)
	s.tests = slices.Compact(s.tests)
	return s, err
}

// skipped reports whether a directory has no packages of this module.
func skipped(path, name string) bool {
	return strings.HasPrefix(name, ".") || name == "testdata" || name == "bin" || path == "test"
}

func (s *suite) addFile(path string) error {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
	if err != nil {
		return err
	}
	reads := slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool {
		name, err := strconv.Unquote(i.Path.Value)
		return err == nil && name == loader
	})
	if !reads {
		return nil
	}
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		isTest := ok && fn.Recv == nil && strings.HasPrefix(fn.Name.Name, "Test")
		if isTest {
			s.tests = append(s.tests, fn.Name.Name)
			s.packages = append(s.packages, "./"+filepath.ToSlash(filepath.Dir(path)))
		}
	}
	return nil
}
