package intake

import (
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// query lists the keys whose rows are to be read. Each field belongs to the field of rows with the same name.
type query struct {
	atxs, units, blobs          []wire.ATXID
	commitments                 []wire.NodeID
	malicious, maliciousMarried []wire.NodeID
	marriages, hasATX           []wire.NodeID
	poets                       []wire.PoetProofRef
	signed, posted, lastPosts   []db.NodeEpoch
	postedOn                    []db.NodeATX
	merged                      []db.ATXEpoch
	sets                        []atx.MarriageID
	lastSet                     bool
}

// fetch reads the rows of a query into the view, in one round trip. The first fetch sets the view's heads.
func (v *View) fetch(keys *query) error {
	loader := db.NewLoader()
	v.rows.queueObjects(loader, keys)
	v.rows.queueIdentities(loader, keys)
	v.rows.queueMarriages(loader, keys)
	heads, err := loader.Run(v.ctx, v.db)
	if err != nil {
		v.failed = err // keys are marked as absent, but may have rows
		return err
	}
	if !v.loaded {
		v.heads = heads
		v.loaded = true
	}
	return nil
}

// queueObjects queues the reads of ATXs and PoET proofs. Each key counts as absent unless the loader finds its row.
func (r *rows) queueObjects(l *db.Loader, keys *query) {
	markAbsent(r.atxs, keys.atxs)
	l.ATXs(keys.atxs, func(row *atx.Row) { r.atxs[row.ID] = row })

	markAbsent(r.units, keys.units)
	l.Units(keys.units, func(k db.NodeATX, units uint32) {
		if r.units[k.ATX] == nil {
			r.units[k.ATX] = make(map[wire.NodeID]uint32, 1)
		}
		r.units[k.ATX][k.Node] = units
	})

	markAbsent(r.blobs, keys.blobs)
	l.Blobs(keys.blobs, func(id wire.ATXID, blob []byte) { r.blobs[id] = present(blob) })

	markAbsent(r.poets, keys.poets)
	l.Poets(keys.poets, func(ref wire.PoetProofRef, proof atx.PoetProof) { r.poets[ref] = present(proof) })
}

// queueIdentities queues the reads of the identities' history. Each key counts as absent unless its row is found.
func (r *rows) queueIdentities(l *db.Loader, keys *query) {
	markAbsent(r.commitments, keys.commitments)
	l.Commitments(keys.commitments, func(node wire.NodeID, publish wire.EpochID, id wire.ATXID) {
		r.commitments[node] = present(datedATX{id, publish})
	})

	markAbsent(r.malicious, keys.malicious)
	l.Malicious(keys.malicious, func(node wire.NodeID) { r.malicious[node] = true })

	markAbsent(r.signed, keys.signed)
	l.Signed(keys.signed, func(k db.NodeEpoch, id wire.ATXID) { r.signed[k] = present(id) })

	markAbsent(r.lastPosts, keys.lastPosts)
	l.Last(keys.lastPosts, func(k db.NodeEpoch, publish wire.EpochID, id wire.ATXID) {
		r.lastPosts[k] = present(datedATX{id, publish})
	})

	markAbsent(r.hasATX, keys.hasATX)
	l.Known(keys.hasATX, func(node wire.NodeID) { r.hasATX[node] = true })
}

// queueMarriages queues the reads about marriages and merged ATXs. Each key counts as absent unless its row is found.
func (r *rows) queueMarriages(l *db.Loader, keys *query) {
	markAbsent(r.maliciousMarried, keys.maliciousMarried)
	l.MaliciousMarried(keys.maliciousMarried, func(node wire.NodeID) { r.maliciousMarried[node] = true })

	markAbsent(r.posted, keys.posted)
	l.Posted(keys.posted, func(k db.NodeEpoch, id wire.ATXID) { r.posted[k] = present(id) })

	markAbsent(r.postedOn, keys.postedOn)
	l.On(keys.postedOn, func(k db.NodeATX, id wire.ATXID) { r.postedOn[k] = present(id) })

	markAbsent(r.merged, keys.merged)
	l.Merged(keys.merged, func(k db.ATXEpoch, id wire.ATXID) { r.merged[k] = present(id) })

	markAbsent(r.marriages, keys.marriages)
	l.Marriages(keys.marriages, func(m atx.Marriage) { r.marriages[m.NodeID] = present(m) })

	markAbsent(r.sets, keys.sets)
	l.MarriageSets(keys.sets, func(id atx.MarriageID, node wire.NodeID) { r.sets[id] = append(r.sets[id], node) })

	if keys.lastSet {
		l.LastMarriage(func(id atx.MarriageID) { r.lastSet = present(id) })
	}
}

// markAbsent records that keys were read, and have no rows.
func markAbsent[K comparable, T any](in map[K]T, keys []K) {
	var none T
	for _, k := range keys {
		in[k] = none
	}
}
