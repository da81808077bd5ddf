package main

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// graph has the references among the declarations of a workspace.
type graph struct {
	references map[types.Object][]types.Object
	// functions has the names of those that must be live, such as pkg/wire.Block.ID.
	functions map[types.Object]string
	// abstract has the methods of interfaces by their names.
	abstract     map[string][]*types.Func
	roots, named []types.Object
	live         map[types.Object]bool
}

func newGraph() *graph {
	return &graph{
		references: make(map[types.Object][]types.Object), functions: make(map[types.Object]string),
		abstract: make(map[string][]*types.Func), live: make(map[types.Object]bool),
	}
}

// addInterfaces adds the interfaces of a package. A library may call every method of its interfaces.
func (g *graph) addInterfaces(info *types.Info, local bool) {
	for _, o := range info.Defs {
		f, ok := o.(*types.Func)
		isInterfaceMethod := ok && f.Signature().Recv() != nil && types.IsInterface(receiver(f))
		if isInterfaceMethod {
			g.abstract[f.Name()] = append(g.abstract[f.Name()], f)
			g.live[f] = !local
		}
	}
}

func (g *graph) addFile(path string, file *ast.File, info *types.Info) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			f := info.Defs[n.Name]
			g.addReferences(f, n, info)
			if isRoot(n) {
				g.roots = append(g.roots, f)
			}
			// An empty method only marks its type.
			if marker := n.Recv != nil && n.Body != nil && len(n.Body.List) == 0; !marker && !ast.IsGenerated(file) {
				g.functions[f] = path + "." + nameOf(n)
			}
		case *ast.TypeSpec:
			g.addReferences(info.Defs[n.Name], n, info)
			g.named = append(g.named, info.Defs[n.Name])
		case *ast.ValueSpec:
			for _, name := range n.Names {
				g.addReferences(info.Defs[name], n, info)
			}
		}
		return true
	})
}

func (g *graph) addReferences(from types.Object, declaration ast.Node, info *types.Info) {
	for n := range ast.Preorder(declaration) {
		if id, ok := n.(*ast.Ident); ok && info.Uses[id] != nil {
			g.references[from] = append(g.references[from], info.Uses[id])
		}
	}
}

func isRoot(f *ast.FuncDecl) bool {
	exports := func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, "//export ") }
	return nameOf(f) == "main" || nameOf(f) == "init" || f.Doc != nil && slices.ContainsFunc(f.Doc.List, exports)
}

func nameOf(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + f.Name.Name
}

// spread marks all that the roots lead to.
func (g *graph) spread() {
	for _, root := range g.roots {
		g.mark(root)
	}
	for changed := true; changed; {
		changed = false
		for _, named := range g.named {
			if !g.live[named] {
				continue
			}
			methods := types.NewMethodSet(types.NewPointer(named.Type()))
			for selection := range methods.Methods() {
				if m := selection.Obj().(*types.Func).Origin(); !g.live[m] && g.dispatched(m, methods) {
					g.mark(m)
					changed = true
				}
			}
		}
	}
}

func (g *graph) mark(o types.Object) {
	if f, ok := o.(*types.Func); ok {
		o = f.Origin()
	}
	if !g.live[o] {
		g.live[o] = true
		for _, next := range g.references[o] {
			g.mark(next)
		}
	}
}

// dispatched reports whether one of a type's methods may be called through an interface.
func (g *graph) dispatched(m *types.Func, methods *types.MethodSet) bool {
	if slices.Contains([]string{"Error", "Unwrap", "Is", "As"}, m.Name()) { // no package declares their interfaces
		return true
	}
	return slices.ContainsFunc(g.abstract[m.Name()], func(abstract *types.Func) bool {
		for required := range receiver(abstract).Underlying().(*types.Interface).Methods() {
			if methods.Lookup(required.Pkg(), required.Name()) == nil {
				return false
			}
		}
		return g.live[abstract] && (types.Identical(abstract.Type(), m.Type()) || generic(abstract) || generic(m))
	})
}

func receiver(m *types.Func) types.Type { return m.Signature().Recv().Type() }

// generic reports whether the signature of a method may depend on type arguments.
func generic(m *types.Func) bool {
	if i, ok := receiver(m).Underlying().(*types.Interface); ok && !i.IsMethodSet() {
		return true
	}
	named, ok := receiver(m).(*types.Named)
	return ok && named.TypeParams().Len() > 0 || m.Signature().RecvTypeParams().Len() > 0
}
