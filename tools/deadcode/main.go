// Command deadcode fails if a function is in none of the shipped programs. Such a function is often a second
// implementation of a rule, which tests check while the node runs another one. The arguments are the directories of
// the modules.
//
// It follows references from the functions main and init, and from those that are exported to C. The deadcode of
// golang.org/x/tools does not serve: it does not know the exports to C, and it counts every
// exported method that reflection could call.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
)

const module = "github.com/smeshery/smeshery/"

// unshipped matches the packages of tests and generators.
var unshipped = regexp.MustCompile(`test$|^(test|deploy|tools|internal/testutil)(/|$)`)

// exemptions match the functions that count as called, with all that they call. None of them decides a rule.
var exemptions = []string{
	// Other programs import the API.
	`api/.*`,
	// The console's templates call these.
	`services/api-gateway/internal/console\.frame\.(With|Verdict|Page|IsUnavailable)`,
	`services/api-gateway/internal/console\.frame\.(UnknownFarm|OutageTone|CountedEpoch)`,
	`services/api-gateway/internal/console\.(identitiesView\.(Position|RowCount)|workView\.LateProofs)`,
	`services/api-gateway/internal/console\.(diskView\.(IsLost|Target)|formView\.(CanConfirm|IsPreview))`,
	`services/api-gateway/internal/console\.peersView\.(Readiness|ReadyPeers)`,
	// The generator of the reference lists the commands.
	`app/cli\.Commands`,
	// The simulation runs the real services with these (docs/development/testing.md).
	`internal/platform/bus\.(NewMemory|Memory\.Connect)`,
	`services/(consensus|gossip)\.Lead`,
	`services/consensus\.Service\.Notify`,
	// The benchmark generates and loads a history with these, which need the internals of their packages.
	`pkg/vrf\.(NewDrawer|Drawer\.(Variants|Prove))`,
	`app/snapshot\.Load`,
	// The benchmark tells the servers of nodes apart that run side by side.
	`internal/platform/store/postgres\.Server\.PID`,
	// The interop checks restart a testnet, and dial its nodes.
	`app/testnet\.(Network\.Restart|Node\.Address)`,
	// The node streams these messages, and tests compare the streams with the layout of the whole message.
	`pkg/wire\.(ResponseBatch|MeshHashes|MaliciousIDs|EpochATXs|EpochActiveSet)\.(Serialize|Hash)`,
	// These messages have vectors, but no network sends them yet.
	`pkg/wire\.(ATXProof|ProofDoubleMarry)\.Serialize`,
	// Tests of other packages read where a server listens, and how far the events have come.
	`.*\.(Server\.SocketDir|Scheduler\.PostAddr|Service\.Addr|Host\.Addrs|Hub\.(Seen|Subscriptions))`,
}

func main() {
	problems, err := check(context.Background(), os.Args[1:], exemptions)
	if err != nil {
		problems = []string{"deadcode: " + err.Error()}
	}
	for _, problem := range problems {
		fmt.Fprintln(os.Stderr, problem)
	}
	if len(problems) > 0 {
		os.Exit(1)
	}
}

// check returns a line for each function that no program calls, and for each exemption that is not needed.
func check(ctx context.Context, modules, exemptions []string) (problems []string, _ error) {
	called := make(map[string]bool)
	matches := make(map[string]int)
	for _, dir := range modules {
		g, err := load(ctx, dir)
		if err != nil {
			return nil, fmt.Errorf("load %s: %w", dir, err)
		}
		g.spread()
		for _, exemption := range exemptions {
			matches[exemption] += g.exempt(exemption)
		}
		g.spread()
		for f, name := range g.functions {
			called[name] = called[name] || g.live[f]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(called)) {
		if !called[name] {
			problems = append(problems, name+" is in no program: call it, delete it, or move it to the tests")
		}
	}
	for _, exemption := range exemptions {
		if matches[exemption] == 0 {
			problems = append(problems, exemption+" is not needed: delete this exemption")
		}
	}
	return problems, nil
}

// exempt treats the uncalled functions that match an exemption as called, and returns their number.
func (g *graph) exempt(exemption string) (matched int) {
	pattern := regexp.MustCompile("^(" + exemption + ")$")
	for f, name := range g.functions {
		if !g.live[f] && pattern.MatchString(name) {
			g.roots = append(g.roots, f)
			matched++
		}
	}
	return matched
}
