package db

import (
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// On reads the first ATX with a PoST proof of an identity on a previous ATX; the zero ID is for one
// without.
func (l *Loader) On(q []NodeATX, each func(NodeATX, wire.ATXID)) {
	var key NodeATX
	var id wire.ATXID
	l.query("load_on", len(q), []any{&key.Node, &key.ATX, &id}, func() { each(key, id) },
		slicesx.Map(q, func(k *NodeATX) wire.NodeID { return k.Node }),
		slicesx.Map(q, func(k *NodeATX) []byte { return orNull(&k.ATX) }))
}

// Merged reads the first ATX with a marriage ATX in an epoch.
func (l *Loader) Merged(q []ATXEpoch, each func(ATXEpoch, wire.ATXID)) {
	var key ATXEpoch
	var id wire.ATXID
	l.query("load_merged", len(q), []any{&key.ATX, &key.Epoch, &id}, func() { each(key, id) },
		slicesx.Map(q, func(k *ATXEpoch) wire.ATXID { return k.ATX }),
		slicesx.Map(q, func(k *ATXEpoch) wire.EpochID { return k.Epoch }))
}

// Malicious reads which identities have a malfeasance proof.
func (l *Loader) Malicious(nodes []wire.NodeID, each func(wire.NodeID)) {
	l.nodes("load_malicious", nodes, each)
}

// MaliciousMarried reads which identities are in malfeasance_v2 with a marriage.
func (l *Loader) MaliciousMarried(nodes []wire.NodeID, each func(wire.NodeID)) {
	l.nodes("load_malicious_married", nodes, each)
}

// Known reads which identities signed an ATX that is stored.
func (l *Loader) Known(nodes []wire.NodeID, each func(wire.NodeID)) {
	l.nodes("load_known", nodes, each)
}

func (l *Loader) nodes(name string, nodes []wire.NodeID, each func(wire.NodeID)) {
	var node wire.NodeID
	l.query(name, len(nodes), []any{&node}, func() { each(node) }, nodes)
}

// Marriages reads the rows of married identities.
func (l *Loader) Marriages(nodes []wire.NodeID, each func(atx.Marriage)) {
	queryByName(l, "load_marriages", nodes, func(m *atx.Marriage) { each(*m) })
}

// MarriageSets reads the members of sets, each set's in the order of insertion.
func (l *Loader) MarriageSets(sets []atx.MarriageID, each func(atx.MarriageID, wire.NodeID)) {
	var m atx.Marriage
	l.query("load_marriage_sets", len(sets), []any{&m.ID, &m.NodeID}, func() { each(m.ID, m.NodeID) }, sets)
}

// LastMarriage reads the greatest id of a set, 0 if there is none.
func (l *Loader) LastMarriage(each func(atx.MarriageID)) {
	var last atx.MarriageID
	l.query("last_marriage", always, []any{&last}, func() { each(last) })
}
