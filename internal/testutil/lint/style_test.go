package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A reader skips the head of an if to find its condition, and so misses a side effect there.
func TestIf_HeadOnlyPreparesItsCondition(t *testing.T) {
	for _, f := range sources(t) {
		if ast.IsGenerated(f.ast) {
			continue
		}
		for node := range ast.Preorder(f.ast) {
			if statement, ok := node.(*ast.IfStmt); ok && hidesSideEffect(statement) {
				t.Errorf("%s: move the statement in the head of this if to a line of its own", f.position(node))
			}
		}
	}
}

func TestHidesSideEffect(t *testing.T) {
	for head, hides := range map[string]bool{
		"ready":                    false,
		"err := f(); err != nil":   false,
		"p.n, err = f(); p.n > 0":  false,
		"p.open++; awaited":        true,
		"f(); ready":               true,
		"p.n = f(); p.other > 0":   true,
		"sum += n; sum > limit":    true,
		"a, b = f(), g(); a > max": true,
	} {
		t.Run(head, func(t *testing.T) {
			function, err := parser.ParseExpr("func() { if " + head + " {} }")
			require.NoError(t, err)
			statement := function.(*ast.FuncLit).Body.List[0].(*ast.IfStmt)
			require.Equal(t, hides, hidesSideEffect(statement))
		})
	}
}

// hidesSideEffect reports whether the head of an if does more than declare variables or assign what it tests.
func hidesSideEffect(statement *ast.IfStmt) bool {
	if statement.Init == nil {
		return false
	}
	assignment, ok := statement.Init.(*ast.AssignStmt)
	if !ok {
		return true
	}
	if assignment.Tok == token.DEFINE {
		return false
	}
	assignsOneResult := assignment.Tok == token.ASSIGN && len(assignment.Rhs) == 1
	isTested := func(target ast.Expr) bool { return mentions(statement.Cond, target) }
	return !assignsOneResult || !slices.ContainsFunc(assignment.Lhs, isTested)
}

func mentions(whole, part ast.Expr) bool {
	for node := range ast.Preorder(whole) {
		if expression, ok := node.(ast.Expr); ok && types.ExprString(expression) == types.ExprString(part) {
			return true
		}
	}
	return false
}

// maxPositional is the number of arguments or columns that a reader can match by counting.
const maxPositional = 4

func TestSQL_ManyArgumentsHaveNames(t *testing.T) {
	fifthArgument := regexp.MustCompile(`\$5\b`)
	for file, text := range sqlFiles(t) {
		if !strings.HasSuffix(file, ".up.sql") && fifthArgument.MatchString(text) {
			t.Errorf("%s: a statement has more than %d arguments; use pgx.StrictNamedArgs", file, maxPositional)
		}
	}
}

func TestSQL_ManyColumnsAreReadByName(t *testing.T) {
	for _, f := range sources(t) {
		if !f.isProgram() {
			continue
		}
		for node := range ast.Preorder(f.ast) {
			if call, ok := node.(*ast.CallExpr); ok && positionalTargets(call) > maxPositional {
				t.Errorf("%s: read more than %d columns with IntoNamed", f.position(node), maxPositional)
			}
		}
	}
}

// positionalTargets returns the number of columns that a call of Scan or Into reads, and 0 for other calls.
func positionalTargets(call *ast.CallExpr) int {
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return 0
	}
	switch method.Sel.Name {
	case "Scan":
		return len(call.Args)
	case "Into":
		for node := range ast.Preorder(call.Args[0]) {
			if targets, ok := node.(*ast.CompositeLit); ok {
				return len(targets.Elts)
			}
		}
	}
	return 0
}
