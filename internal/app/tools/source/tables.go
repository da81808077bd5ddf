package source

import (
	"fmt"
	"slices"
	"strings"
)

// table describes the table of a kind of row in state.sql. The names of columns changed over
// time, so several are accepted.
type table struct {
	// names of the table; the first that exists is used.
	names []string
	// columns by the names that recordings use.
	columns []column
	// joined is a second table, with the encoded objects, by the same key.
	joined string
	// key and body are the columns for Source.Object; empty if it does not support the kind.
	key, body string
	// order has the columns to sort by.
	order []string
	// optional: the table may be missing; then there are no rows.
	optional bool
}

type column struct {
	name string
	// accepted names in the database; the first that exists is used.
	accepted []string
	// missing is an SQL expression to use if the column does not exist; empty if it is required.
	missing string
	// joined: the column is in the second table.
	joined bool
}

func col(name string, accepted ...string) column {
	return column{name: name, accepted: append([]string{name}, accepted...)}
}

func maybe(missing string, c column) column { c.missing = missing; return c }

func inJoined(c column) column { c.joined = true; return c }

// malfeasance has the identities with a proof of version 2, which go-spacemesh v1.8 also makes for unmarried ones.
const malfeasance Kind = "malfeasance"

// tables returns the tables of all kinds (spec 04 §13, spec 06 §15, spec 07 §3.2).
func tables() map[Kind]table {
	return map[Kind]table{
		PoetProofs: {names: []string{"poets"}, key: "ref", body: "blob", columns: []column{
			col("ref"), col("blob", "poet"), col("service_id"), col("round_id"),
		}},
		ATXs: {names: []string{"atxs"}, joined: "atx_blobs", key: "id", body: "blob",
			order: []string{"publish_epoch", "received_ns"}, columns: []column{
				col("id"), col("publish_epoch", "epoch"), col("node_id", "pubkey"), col("received_ns", "received"),
				col("effective_num_units"), col("weight"), col("base_tick_height"), col("tick_count"), col("sequence"),
				col("vrf_nonce", "nonce"), col("coinbase"), col("commitment_atx"), col("validity"),
				maybe("NULL", col("marriage_atx")), inJoined(maybe("1", col("version"))), inJoined(col("blob", "atx")),
			}},
		ActiveSets: {names: []string{"activesets"}, key: "id", body: "blob", order: []string{"epoch"},
			columns: []column{
				col("id", "hash"), col("epoch"), col("blob", "active_set"),
			}},
		Beacons: {names: []string{"beacons"}, order: []string{"epoch"}, columns: []column{col("epoch"), col("beacon")}},
		Transactions: {names: []string{"transactions"}, key: "id", body: "raw", order: []string{"layer"},
			columns: []column{
				col("id"), col("raw", "tx"), col("header"), col("result"), col("layer"), col("block"),
				col("principal"), col("nonce"), maybe("NULL", col("received_ns", "timestamp")),
			}},
		Ballots: {names: []string{"ballots"}, key: "id", body: "blob", order: []string{"layer", "id"},
			columns: []column{
				col("id"), col("layer"), col("atx"), col("node_id", "pubkey"), col("blob", "ballot"),
			}},
		Blocks: {names: []string{"blocks"}, key: "id", body: "blob", order: []string{"layer", "id"}, columns: []column{
			col("id"), col("layer"), col("validity"), col("blob", "block"),
		}},
		Certificates: {names: []string{"certificates"}, order: []string{"layer"}, columns: []column{
			col("layer"), col("block"), col("blob", "cert"), col("valid"),
		}},
		Layers: {names: []string{"layers"}, order: []string{"layer"}, columns: []column{
			col("layer", "id"), col("weak_coin"), col("processed"), col("applied_block"),
			col("state_hash"), col("aggregated_hash"),
		}},
		Accounts: {names: []string{"accounts"}, order: []string{"layer_updated", "address"}, columns: []column{
			col("address"), col("balance"), col("next_nonce"), col("layer_updated"), col("template"), col("state"),
		}},
		Rewards: {names: []string{"rewards"}, order: []string{"layer"}, columns: []column{
			col("node_id", "pubkey"), col("coinbase"), col("layer"), col("total_reward"), col("layer_reward"),
		}},
		Identities: {names: []string{"identities"}, key: "node_id", body: "proof", columns: []column{
			col("node_id", "pubkey"), col("proof"), maybe("NULL", col("received_ns", "received")),
		}},
		malfeasance: {names: []string{"malfeasance"}, optional: true, columns: []column{
			col("node_id", "pubkey"), col("proof"),
		}},
		Marriages: {names: []string{"marriages"}, optional: true, columns: []column{
			col("node_id", "pubkey"), col("atx", "marriage_atx"), maybe("NULL", col("id")),
			maybe("NULL", col("marriage_idx")), maybe("NULL", col("marriage_target")),
			maybe("NULL", col("marriage_sig")),
		}},
	}
}

// query has the SQL for a kind in one database.
type query struct {
	names             []string
	rows, count, body string
	// unordered is rows without a request, and including rows that are missing in the joined
	// table. exprs are the SQL expressions of columns.
	unordered string
	exprs     map[string]string
}

// query returns the SQL for a database with the given tables and columns.
func (t table) query(found map[string][]string) (query, error) {
	i := slices.IndexFunc(t.names, func(n string) bool { return found[n] != nil })
	if i < 0 {
		if t.optional {
			return query{}, nil
		}
		return query{}, fmt.Errorf("table %s is missing", strings.Join(t.names, " or "))
	}
	name := t.names[i]
	if t.joined != "" && found[t.joined] == nil {
		return query{}, fmt.Errorf("table %s is missing", t.joined)
	}
	exprs := make(map[string]string, len(t.columns))
	q := query{exprs: exprs}
	var selected []string
	for _, c := range t.columns {
		expr, err := c.expression(name, t.joined, found)
		if err != nil {
			return query{}, err
		}
		exprs[c.name] = expr
		q.names = append(q.names, c.name)
		selected = append(selected, expr)
	}
	from := " FROM " + quote(name) + " t"
	q.count = "SELECT count(*)" + from
	if t.joined != "" {
		from += " JOIN " + quote(t.joined) + " j ON j.id = t.id"
	}
	q.rows = "SELECT " + strings.Join(selected, ", ") + from
	q.unordered = strings.Replace(q.rows, " JOIN ", " LEFT JOIN ", 1)
	for i, o := range t.order {
		q.rows += map[bool]string{true: " ORDER BY ", false: ", "}[i == 0] + exprs[o]
	}
	if t.body != "" {
		q.body = "SELECT " + exprs[t.body] + from + " WHERE " + exprs[t.key] + " = ?"
	}
	return q, nil
}

func (c column) expression(name, joined string, found map[string][]string) (string, error) {
	alias, of := "t.", name
	if c.joined {
		alias, of = "j.", joined
	}
	for _, a := range c.accepted {
		if slices.Contains(found[of], a) {
			return alias + quote(a), nil
		}
	}
	if c.missing != "" {
		return c.missing, nil
	}
	return "", fmt.Errorf("table %s has no column %s (it has %s)",
		of, strings.Join(c.accepted, " or "), strings.Join(found[of], ", "))
}

func quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
