package lint

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

// shellFiles returns the programs' files outside of pkg, and of the package that implements these rules.
func shellFiles(t *testing.T) (files []goFile) {
	for _, f := range sources(t) {
		inLab := !f.isTest() && under(f.dir(), []string{"test/bench", "test/cmd", "test/interop", "test/peerhost"})
		if (f.isProgram() || inLab) && !isPure(f.dir()) && f.dir() != "internal/platform/actor" {
			files = append(files, f)
		}
	}
	return files
}

// A panic in any other goroutine would end the process, with all its services and identities.
func TestGoroutines_StartInAGroup(t *testing.T) {
	for _, f := range shellFiles(t) {
		_, inService := serviceOf(f.dir())
		// The receiver of a gRPC stream ends only after the handler that started it.
		inService = inService && f.path != "services/activation/internal/scheduler/postservice/server.go"
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GoStmt:
				t.Errorf("%s has a go statement; use actor.Group", f.path)
			case *ast.SelectorExpr:
				name := types.ExprString(n)
				if name == "sync.WaitGroup" || name == "errgroup.Group" || name == "errgroup.WithContext" ||
					name == "actor.Detach" && inService {
					t.Errorf("%s uses %s; use actor.Group", f.path, name)
				}
			}
			return true
		})
	}
}

// doubling matches a pause that is doubled by hand.
var doubling = regexp.MustCompile(`(?i)\b2 ?\* ?[\w.]*(pause|delay|wait|backoff)\b|(pause|delay|wait|backoff) \*= 2`)

func TestPauses_OneSleepAndOneBackoff(t *testing.T) {
	for _, f := range shellFiles(t) {
		if found := doubling.FindString(f.text); found != "" {
			t.Errorf("%s has %q; use actor.Backoff", f.path, found)
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if isSleep(n) {
				t.Errorf("%s sleeps in its own way; use actor.Sleep", f.path)
			}
			return true
		})
	}
}

var sleepCase = regexp.MustCompile(`^<-(time\.After\(.*|.*\.Done\(\))$`)

// isSleep reports whether n is time.Sleep, or a select that only waits for a time and a context.
func isSleep(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		return types.ExprString(n) == "time.Sleep"
	case *ast.SelectStmt:
		timers := 0
		for _, clause := range n.Body.List {
			receive, ok := clause.(*ast.CommClause).Comm.(*ast.ExprStmt)
			if !ok || !sleepCase.MatchString(types.ExprString(receive.X)) {
				return false
			}
			if strings.HasPrefix(types.ExprString(receive.X), "<-time.") {
				timers++
			}
		}
		return timers == 1 && len(n.Body.List) == 2
	}
	return false
}

func TestGoroutines_TestsLookForLeaks(t *testing.T) {
	checked := make(map[string]bool)
	for _, f := range sources(t) {
		if f.isTest() &&
			under(f.dir(), []string{"services", "internal/platform", "internal/domain", "app/node"}) &&
			!under(f.dir(), []string{"services/operator"}) {
			checked[f.dir()] = checked[f.dir()] || strings.Contains(f.text, "leaktest.Main(m)")
		}
	}
	for dir, ok := range checked {
		if !ok {
			t.Errorf("%s has no TestMain that calls leaktest.Main", dir)
		}
	}
}
