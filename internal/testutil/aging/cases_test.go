package aging

// arguments are expressions of SQL, by the parameter that gets them.
type arguments map[string]string

// cases replace the usual call of a statement, in which each number is a recent one and each limit is 10. They have the
// ranges and the filters with which a statement could read the whole history.
var cases = []struct {
	statement string
	arguments arguments
}{
	{"activation:epochs_to_pack", arguments{"@packed_epochs": "4"}},
	{"activation:prune_bodies", arguments{"@kept_epochs": "4"}},
	{"activation:prune_bodies", arguments{"@kept_epochs": "1440"}},
	{"consensus:prune_ballots", arguments{"$2": "10"}},
	{"consensus:prune_schedules", arguments{"$1": "10", "$2": "10"}},
	{"read/activation:last_atx", arguments{"$1": "0"}},
	{"read/activation:list_atxs", arguments{"@first_epoch": "0"}},
	{"read/activation:list_coinbase_atxs", arguments{"@first_epoch": "0"}},
	{"read/activation:list_named_atxs", arguments{"@first_epoch": "0"}},
	{"read/activation:list_named_atxs", arguments{"@first_epoch": "0", "@ids": "NULL", "@coinbase": "NULL"}},
	{"read/activation:pruned", arguments{"$1": "10001"}},
	{"read/activation:seek_atxs", arguments{"$1": "0"}},
	{"read/activation:seek_coinbase_epoch", arguments{"$1": "0", "$3": "10"}},
	{"read/activation:seek_epoch", arguments{"$1": "0", "$3": "10"}},
	{"read/consensus:layer_spans", arguments{"$1": "0"}},
	{"read/consensus:layers", arguments{"$1": "0"}},
	{"read/state:accounts_at", arguments{"$2": "10000"}},
	{"read/state:count_above", arguments{"$1": "'paid'", "$3": "10000 * 4096"}},
	{"read/state:count_below", arguments{"$1": "'paid'", "$3": "10000 * 4096"}},
	{"read/state:count_list", arguments{"$1": "'rewards'", "$2": "''"}},
	{"read/state:count_list", arguments{"$1": "'paid'", "$3": "10000"}},
	{"read/state:count_list", arguments{"$1": "'earned'", "$3": "10000"}},
	{"read/state:count_list", arguments{"$1": "'executed'", "$2": "''"}},
	{"read/state:count_list", arguments{"$1": "'touched'", "$3": "10000"}},
	{"read/state:count_list", arguments{"$1": "'sent'", "$3": "10000"}},
	{"read/state:list_executed_asc", arguments{"@from": "0", "@after_layer": "NULL", "@address": "NULL"}},
	{"read/state:list_executed_desc", arguments{"@from": "0", "@after_layer": "10000", "@address": "NULL"}},
	{"read/state:list_rewards_asc", arguments{"@from": "0", "@after_layer": "NULL", "@node": "NULL"}},
	{"read/state:list_rewards_desc", arguments{"@from": "0", "@coinbase": "NULL"}},
	{"read/state:list_rewards_desc", arguments{"@from": "0", "@coinbase": "NULL", "@node": "NULL"}},
	{"read/state:list_touched_asc", arguments{"@from": "0", "@after_layer": "NULL"}},
	{"read/state:list_touched_desc", arguments{"@from": "0", "@after_layer": "10000"}},
	{"read/state:listed_of_principal", arguments{"$2": "0"}},
	{"read/state:unlisted_of_principal", arguments{"$2": "0"}},
}

// readHistory has the statements that may read a whole table, with their occasion. No timer runs them.
var readHistory = map[string]string{
	"activation:all_tag_changes":     "a start, or a change of tags that this process has not made",
	"read/activation:tag_histories":  "a backup, an export or a statement, which must have the history",
	"activation:count_again":         "a recovery from a checkpoint",
	"consensus:beacons":              "the start of a leader",
	"gossip:delete_witnessed_epochs": "a recovery from a checkpoint",
	"gossip:synced_epochs":           "the start of a leader",
	"gossip:witnessed_epochs":        "the survey after a start or an outage",
	"read/activation:repeated_atxs":  "a recovery from a checkpoint",
	"read/state:checkpoint_versions": "writing a checkpoint",
	"state:all_pending":              "a start, a revert, a failed write, or the deletion of surplus transactions",
	"read/state:count_waiting":       "a request whose offset is at least the count",
}

// usualLimit is the number of rows and index entries that a call may read. Each aged table has 20,000 rows or more.
const usualLimit = 250

// higherLimits has the statements that search a fixed number of the last refusals.
var higherLimits = map[string]int64{
	"read/activation:incidents": 1000 + usualLimit,
	"read/activation:refusals":  10_000 + usualLimit,
}
