package lint

import (
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Epochs of a minute hide a deletion that comes days too early. So each deletion of what is old is in one of these two
// lists, as DIRECTORY:NAME. The name belongs to a table, a function or a constant.

// testedRetention is by the test that shows with mainnet's times that enough is kept.
var testedRetention = map[string][]string{
	"TestFeed_RetainsEnoughWithMainnetsTimes":     {"internal/platform/store/outbox:events"},
	"TestPublish_WaitsForGossipWithMainnetsTimes": {"services/consensus/internal/publisher:messageTTL"},
	"TestReap_RetainsEnoughWithMainnetsTimes": {
		"services/activation/internal/scheduler/tasks:Reap", "services/activation/internal/scheduler/tasks:reap",
		"services/activation/internal/scheduler/tasks:tasks",
		"services/activation/internal/scheduler/tasks:held_proofs",
	},
	"TestDisks_OfLostWorkerStayWithMainnetsTimes": {
		"services/activation/internal/scheduler/storage:disks",
		"services/activation/internal/scheduler/storage:workers",
	},
	"TestCosts_OutliveTheirTasksForAYearOfMainnet": {"services/activation/internal/scheduler/storage:proof_costs"},
	"TestSlowRange_IsNotReadAgainInAGapOfMainnet":  {"internal/post/postdata:slowTTL"},
	"TestPrune_KeepsWhatClientsNeedWithMainnetsTimes": {
		"services/poet:prune", "services/poet/internal/worker:Prune", "services/poet/internal/db:rounds",
	},
	"TestPruning_WithMainnetsTimes": {
		"services/consensus:prune", "services/consensus:pruneBallots", "services/consensus/internal/db:PruneSchedules",
		"services/consensus/internal/db:PruneBallots", "services/consensus/internal/db:PruneCertificates",
		"services/consensus/internal/db:PruneEpochs", "services/consensus/internal/db:activesets",
		"services/consensus/internal/db:attempts", "services/consensus/internal/db:ballots",
		"services/consensus/internal/db:digests", "services/consensus/internal/db:prepared_sets",
		"services/consensus/internal/db:schedules",
	},
}

// untimedRetention is by the reason why the duration of layers and epochs does not matter.
var untimedRetention = map[string][]string{
	"a lease expires, but its row is never deleted": {"internal/platform/lease:DefaultTTL"},
	"It is a cache that is filled again on demand.": {"internal/platform/hostos:mountTableTTL"},
	"It counts epochs or layers, by the protocol or by a setting.": {
		"pkg/atx/atxcache:Evict", "pkg/beacon:evict", "pkg/tortoise:evict", "services/consensus/internal/engine:evict",
		"services/activation/internal/db:atx_chunks",
		"services/activation:prune", "services/activation/internal/db:PruneBodies",
		"services/consensus/internal/db:bootstrap", "services/consensus/internal/db:proposals",
		"services/bootstrap/internal/db:documents", "services/bootstrap/internal/db:pieces",
		"services/gossip/internal/db:lagging_peers",
	},
	"It counts entries, and keeps those that a block, a proposal or the mempool needs.": {
		"services/state:sweep", "services/state/internal/intake:Sweep",
	},
	"It counts backups or their intervals, and keeps the last backup of each key.": {
		"internal/domain/backup:Prune", "services/activation/internal/keys/backups:backups",
		"services/activation/internal/keys/backups:prune",
	},
	"It drops gossip that could not be published for an hour. The services repeat what is still current.": {
		"internal/platform/store/outbox:outbox", "internal/platform/store/outbox:expire",
		"internal/platform/store/outbox:gossipTTL",
	},
	"It counts entries, as go-spacemesh does.": {"services/consensus/internal/db:set_weights"},
	"It is a cache, and the value is read or computed again.": {
		"internal/post/postdata:evict",
		"internal/post/postdata:choiceTTL",
		"internal/platform/store:serverTTL",
		"internal/platform/store:sizesTTL", "services/activation/internal/scheduler/poets:errorTTL",
		"services/api-gateway/internal/monitor:settledTTL",
	},
	"What still applies is renewed within seconds.": {
		"internal/platform/store:failureTTL", "services/activation/internal/keys/sharding:members",
		"services/gossip/internal/db:replicas", "internal/platform/lease:lease_holders",
		"services/activation/internal/scheduler/postservice:expire",
		"services/activation/internal/scheduler/postservice:refusedTTL",
		"services/api-gateway/internal/triage:reportTTL",
	},
	"It deletes only what is done, repeated or replaced.": {
		"services/activation/internal/db:atxs", "services/activation/internal/db:preserved",
		"services/activation/internal/scheduler/settings:Expire", "services/consensus/internal/db:executing",
		"services/state/internal/db:newest", "services/state/internal/db:waiting",
	},
	"It deletes a copy that an operator has named, whatever its age.": {
		"api/smeshery/v1:PruneData", "internal/contract:PruneData", "services/api-gateway/internal/actions:PruneData",
		"services/activation/internal/scheduler/storage:Prune",
	},
	"It bounds a size, and not an age.": {
		"pkg/mempool:prune", "services/consensus/internal/db:evictActiveSets",
		"services/activation/internal/db:ended_sessions",
	},
	"It is about connections, requests or sessions, which a client repeats.": {
		"internal/platform/connlimit:evict", "internal/platform/connlimit:evictLargest",
		"pkg/peer/catchup:Purge", "services/gossip/p2p:Prune",
		"services/gossip/p2p:expire", "services/api-gateway/internal/console:sessionTTL",
		"services/activation/internal/scheduler/storage:disk_requests",
	},
}

var (
	// ageDeletion matches what follows DELETE FROM, if it has an upper bound or an offset.
	ageDeletion = regexp.MustCompile(`^(\w+)[^;]*(\s<=?\s|BETWEEN 0|OFFSET|OVER)`)
	// These match the functions that delete what is old, and the constants that say when.
	retentionFunction = regexp.MustCompile(`^(?i:prune|reap|evict|expire|sweep|purge)([A-Z]|$)`)
	retentionConstant = regexp.MustCompile(`(TTL|Retention|MaxAge)$`)
)

// retentions returns all places that delete what is old.
func retentions(t *testing.T) map[string]bool {
	found := make(map[string]bool)
	inSQL := func(dir, text string) {
		for statement := range strings.SplitSeq(text, "-- name:") {
			for _, deletion := range strings.Split(statement, "DELETE FROM ")[1:] {
				if m := ageDeletion.FindStringSubmatch(deletion); m != nil {
					found[dir+":"+m[1]] = true
				}
			}
		}
	}
	for path, text := range sqlFiles(t) {
		inSQL(strings.TrimSuffix(pathDir(path), "/sql"), text)
	}
	for _, f := range sources(t) {
		if !f.isProgram() {
			continue
		}
		f.eachString(func(text string) { inSQL(f.dir(), text) })
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if fn, ok := n.(*ast.FuncDecl); ok && retentionFunction.MatchString(fn.Name.Name) {
				found[f.dir()+":"+fn.Name.Name] = true
			}
			if v, ok := n.(*ast.ValueSpec); ok {
				for _, name := range v.Names {
					if retentionConstant.MatchString(name.Name) && !strings.HasSuffix(name.Name, "easeTTL") {
						found[f.dir()+":"+name.Name] = true
					}
				}
			}
			return true
		})
	}
	return found
}

func TestRetention_IsTestedWithMainnetsTimes(t *testing.T) {
	found := retentions(t)
	for _, list := range []map[string][]string{testedRetention, untimedRetention} {
		for _, place := range slices.Concat(slices.Collect(maps.Values(list))...) {
			if !found[place] {
				t.Errorf("%s is listed twice, or does not exist", place)
			}
			delete(found, place)
		}
	}
	for _, place := range slices.Sorted(maps.Keys(found)) {
		t.Errorf("%s deletes what is old; test it with mainnet's times, and add it to testedRetention", place)
	}
	for test := range testedRetention {
		require.True(t, slices.ContainsFunc(sources(t), func(f goFile) bool {
			return strings.Contains(f.text, "func "+test+"(") && strings.Contains(test, "Mainnet")
		}), "no test %s with mainnet's times", test)
	}
}
