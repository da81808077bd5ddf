package intake

import (
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// prefetch reads what the validation of messages needs. That takes one round trip, and two more for ATXs that marry
// identities or are merged, because each answer shows which rows are needed next.
func (v *View) prefetch(messages []*atx.Message, golden wire.ATXID) error {
	first := prefetcher{rows: v.rows, golden: golden}
	var withMarriage []*atx.Message
	for _, m := range messages {
		first.message(m)
		involvesMarriage := m.V2 != nil && (m.V2.MarriageATX != nil || len(m.V2.Marriages) > 0)
		if involvesMarriage {
			withMarriage = append(withMarriage, m)
		}
	}
	if err := v.fetch(&first.query); err != nil {
		return err
	}
	if err := v.prefetchMore(withMarriage, (*prefetcher).spouses); err != nil {
		return err
	}
	return v.prefetchMore(withMarriage, (*prefetcher).members)
}

// prefetchMore reads the rows that listKeys lists for the messages, if there are any.
func (v *View) prefetchMore(messages []*atx.Message, listKeys func(*prefetcher, *atx.Message)) error {
	next := prefetcher{rows: v.rows}
	for _, m := range messages {
		listKeys(&next, m)
	}
	if next.empty() {
		return nil
	}
	return v.fetch(&next.query)
}

// prefetcher collects keys, each once. It marks them as read when it lists them, which is true once
// the fetch succeeds.
type prefetcher struct {
	query
	rows   *rows
	golden wire.ATXID
}

// listOnce adds a key to the list of keys to fetch, unless the cache has it. It enters the key into the cache.
func listOnce[K comparable, T any](cached map[K]T, list *[]K, key K) {
	if _, ok := cached[key]; !ok {
		var none T
		cached[key] = none
		*list = append(*list, key)
	}
}

func (p *prefetcher) atx(id wire.ATXID) {
	if !wire.IsZero(id) && id != p.golden {
		listOnce(p.rows.atxs, &p.atxs, id)
	}
}

// message lists the keys of the rows that an ATX names itself.
func (p *prefetcher) message(m *atx.Message) {
	listOnce(p.rows.atxs, &p.atxs, m.ID)
	for _, id := range m.Dependencies(p.golden).ATXs {
		p.atx(id)
	}
	node := m.NodeID()
	publish := m.PublishEpoch()
	listOnce(p.rows.lastPosts, &p.lastPosts, db.NodeEpoch{Node: node, Epoch: publish})
	if m.V1 != nil {
		p.v1(m.V1, node, publish)
	} else {
		p.v2(m.V2, node, publish)
	}
}

func (p *prefetcher) v1(a *wire.ActivationTxV1, node wire.NodeID, publish wire.EpochID) {
	listOnce(p.rows.malicious, &p.malicious, node)
	listOnce(p.rows.signed, &p.signed, db.NodeEpoch{Node: node, Epoch: publish})
	if !wire.IsZero(a.PrevATXID) {
		listOnce(p.rows.units, &p.units, a.PrevATXID)
		listOnce(p.rows.commitments, &p.commitments, node)
	}
	if a.NIPost != nil && a.NIPost.PostMetadata != nil {
		listOnce(p.rows.poets, &p.poets, a.NIPost.PostMetadata.FetchedRef())
	}
}

// v2 lists the keys that only an ATX of version 2 needs.
func (p *prefetcher) v2(a *wire.ActivationTxV2, node wire.NodeID, publish wire.EpochID) {
	listOnce(p.rows.maliciousMarried, &p.maliciousMarried, node)
	listOnce(p.rows.posted, &p.posted, db.NodeEpoch{Node: node, Epoch: publish})
	if a.Initial == nil {
		listOnce(p.rows.commitments, &p.commitments, node)
	}
	for _, id := range a.PreviousATXs {
		listOnce(p.rows.units, &p.units, id)
	}
	for i := range a.NiPosts {
		listOnce(p.rows.poets, &p.poets, a.NiPosts[i].Challenge)
	}
	if a.MarriageATX != nil {
		listOnce(p.rows.marriages, &p.marriages, node)
		listOnce(p.rows.merged, &p.merged, db.ATXEpoch{ATX: *a.MarriageATX, Epoch: publish})
	}
	if len(a.Marriages) > 0 {
		// A new marriage set needs the highest id so far, unless that was read already.
		p.lastSet = !p.rows.lastSet.found
	}
}

// spouses lists the keys that the first round trip has revealed: the identities that an ATX marries, which it names
// only by their ATXs, and the marriage set of the signer of a merged ATX.
func (p *prefetcher) spouses(m *atx.Message) {
	a := m.V2
	for i := range a.Marriages {
		id := m.NodeID()
		if ref := a.Marriages[i].ReferenceAtx; !wire.IsZero(ref) {
			row := p.rows.atxs[ref]
			if row == nil {
				continue
			}
			id = row.NodeID
		}
		listOnce(p.rows.marriages, &p.marriages, id)
		listOnce(p.rows.maliciousMarried, &p.maliciousMarried, id)
	}
	if a.MarriageATX == nil {
		return
	}
	marriage := p.rows.marriages[m.NodeID()]
	if !marriage.found {
		return
	}
	listOnce(p.rows.sets, &p.sets, marriage.value.ID)
}

// members lists the keys of the identities in a merged ATX, which names them by their indices in the marriage set.
func (p *prefetcher) members(m *atx.Message) {
	a := m.V2
	marriage := p.rows.marriages[m.NodeID()]
	if a.MarriageATX == nil || !marriage.found {
		return
	}
	set := p.rows.sets[marriage.value.ID]
	for i := range a.NiPosts {
		for j := range a.NiPosts[i].Posts {
			index := uint64(a.NiPosts[i].Posts[j].MarriageIndex)
			if index >= uint64(len(set)) {
				continue
			}
			at := db.NodeEpoch{Node: set[index], Epoch: a.PublishEpoch}
			listOnce(p.rows.commitments, &p.commitments, set[index])
			listOnce(p.rows.posted, &p.posted, at)
			listOnce(p.rows.lastPosts, &p.lastPosts, at)
		}
	}
}

// empty reports whether a later round has no keys.
func (p *prefetcher) empty() bool {
	spouseKeys := len(p.marriages) + len(p.maliciousMarried) + len(p.sets)
	memberKeys := len(p.commitments) + len(p.posted) + len(p.lastPosts)
	return spouseKeys+memberKeys == 0
}
