package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// listed is a package in the output of go list.
type listed struct {
	ImportPath, Dir   string
	GoFiles, CgoFiles []string
	ImportMap         map[string]string

	checked map[string]*types.Package
}

// Import implements types.Importer. go list prints a package after those that it imports.
func (p *listed) Import(path string) (*types.Package, error) {
	if imported := p.checked[cmp.Or(p.ImportMap[path], path)]; imported != nil {
		return imported, nil
	}
	return nil, errors.New("a shipped package must not import it")
}

// load reads the module in a directory from its sources, and the declarations of the libraries that it imports.
func load(ctx context.Context, dir string) (*graph, error) {
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,CgoFiles,ImportMap", "./...")
	list.Dir = dir
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, err
	}
	g := newGraph()
	positions := token.NewFileSet()
	checked := map[string]*types.Package{"unsafe": types.Unsafe}
	for packages := json.NewDecoder(bytes.NewReader(out)); packages.More(); {
		p := listed{checked: checked}
		if err := packages.Decode(&p); err != nil {
			return nil, err
		}
		if err := p.addTo(g, positions); err != nil {
			return nil, err
		}
	}
	return g, nil
}

func (p *listed) addTo(g *graph, positions *token.FileSet) error {
	path, local := strings.CutPrefix(p.ImportPath, module)
	isUnshipped := local && unshipped.MatchString(path)
	if path == "unsafe" || isUnshipped {
		return nil
	}
	mode := parser.SkipObjectResolution
	info := &types.Info{Defs: make(map[*ast.Ident]types.Object)}
	if local {
		mode |= parser.ParseComments
		info.Uses = make(map[*ast.Ident]types.Object)
	}
	var files []*ast.File
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file, err := parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, mode)
		if err != nil {
			return err
		}
		files = append(files, file)
	}
	config := types.Config{Importer: p, IgnoreFuncBodies: !local, FakeImportC: true, Error: func(error) {}}
	checked, err := config.Check(p.ImportPath, positions, files, info)
	if err != nil && local { // libraries have errors where they need the types of C
		return err
	}
	p.checked[p.ImportPath] = checked
	g.addInterfaces(info, local)
	if local {
		for _, file := range files {
			g.addFile(path, file, info)
		}
	}
	return nil
}
