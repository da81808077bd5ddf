package proposing

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// proveBatch limits the proofs of one request: a few seconds of work of one core.
const proveBatch = 8192

// addMembers gives identities their schedules: slots by the reference ballot, or else by
// the shared active set, and a proof for each (spec 06 §6.3).
func (b *Builder) addMembers(ctx context.Context, e *epoch, fresh []*member) error {
	references, err := b.references(ctx, e.id, fresh)
	if err != nil {
		return err
	}
	owners := make([]db.Owner, len(fresh))
	for i, m := range fresh {
		owners[i] = db.Owner{Node: m.node, Atx: m.atx}
	}
	from, to := b.layers(e.id)
	last, err := b.deps.DB.LastBallots(ctx, owners, from, to)
	if err != nil {
		return err
	}
	for _, m := range fresh {
		m.lastBallotLayer = last[m.node]
		if err := b.setSlots(e, m, references[m.atx]); err != nil {
			b.deps.Log.Error("smesher cannot propose in this epoch", telemetry.KeySmesher, m.node,
				telemetry.KeyEpoch, e.id, telemetry.KeyErr, err)
		}
	}
	return b.schedule(ctx, e, fresh)
}

// setSlots sets the beacon and the slots of a member: as its reference ballot declares them, or without one by the
// epoch's active set.
func (b *Builder) setSlots(e *epoch, m *member, reference *wire.Ballot) error {
	if reference == nil {
		slots, err := proposal.Slots(m.weight, b.params.MinimalActiveSetWeight(e.id), e.set.Weight,
			b.params.LayerAverageSize, b.params.LayersPerEpoch)
		if b.strict.InEpoch(e.id) { // an identity that is not in the set may outweigh it
			slots = min(slots, b.strict.MaxSlots())
		}
		m.beacon = e.beacon
		m.slots = slots
		return err
	}
	id := reference.ID()
	if reference.EpochData == nil {
		return fmt.Errorf("its first ballot %s declares no slots", id)
	}
	m.reference = id
	m.beacon = reference.EpochData.Beacon
	m.slots = reference.EpochData.EligibilityCount
	return nil
}

func (b *Builder) layers(id wire.EpochID) (from, to wire.LayerID) {
	return b.params.FirstLayer(id), b.params.FirstLayer(id+1) - 1
}

// references reads the first ballots of members by ATX.
func (b *Builder) references(
	ctx context.Context, id wire.EpochID, members []*member,
) (map[wire.ATXID]*wire.Ballot, error) {
	from, to := b.layers(id)
	found, err := b.deps.DB.References(ctx, slicesx.Map(members, func(m **member) wire.ATXID { return (*m).atx }),
		from, to)
	if err != nil {
		return nil, err
	}
	out := make(map[wire.ATXID]*wire.Ballot, len(found))
	for _, ballot := range found {
		out[ballot.AtxID] = ballot
	}
	return out, nil
}

// findReferences reads the first ballots of members that had none. If one has another
// beacon or other slots, they replace the member's, which needs new proofs.
func (b *Builder) findReferences(ctx context.Context, e *epoch) error {
	var without []*member
	for _, m := range e.members {
		if wire.IsZero(m.reference) {
			without = append(without, m)
		}
	}
	if len(without) == 0 {
		return nil
	}
	found, err := b.references(ctx, e.id, without)
	if err != nil {
		return err
	}
	var changed []*member
	for _, m := range without {
		ballot := found[m.atx]
		if ballot == nil {
			continue
		}
		beacon := m.beacon
		slots := m.slots
		if err := b.setSlots(e, m, ballot); err != nil {
			b.deps.Log.Error("smesher cannot propose in this epoch", telemetry.KeySmesher, m.node,
				telemetry.KeyEpoch, e.id, telemetry.KeyErr, err)
			m.schedule = nil
			continue
		}
		if beacon != m.beacon || slots != m.slots {
			delete(e.members, m.node)
			changed = append(changed, m)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return b.schedule(ctx, e, changed)
}

// schedule reads the proofs of members from the database, requests missing ones, and adds
// the members to the epoch. Members without proofs are retried in the next layer.
func (b *Builder) schedule(ctx context.Context, e *epoch, members []*member) error {
	stored, err := b.deps.DB.Schedules(ctx, e.id,
		slicesx.Map(members, func(m **member) wire.NodeID { return (*m).node }))
	if err != nil {
		return err
	}
	known := make(map[wire.NodeID]*db.Schedule, len(stored))
	for i := range stored {
		known[stored[i].Node] = &stored[i]
	}
	var missing []*member
	for _, m := range members {
		if s := known[m.node]; s != nil && m.matches(s) {
			b.activate(e, m, s.Proofs)
		} else if m.slots > 0 {
			missing = append(missing, m)
		}
	}
	for len(missing) > 0 {
		n := batchLength(missing)
		if err := b.prove(ctx, e, missing[:n]); err != nil {
			return err
		}
		missing = missing[n:]
	}
	return nil
}

// matches reports whether a stored schedule was made for the member's current ATX, beacon and slots.
func (m *member) matches(s *db.Schedule) bool {
	return s.Atx == m.atx && s.Beacon == m.beacon && uint32(len(s.Proofs)) == m.slots
}

// batchLength returns how many of the first members fit into one request for proofs, but at least one.
func batchLength(members []*member) int {
	proofs := 0
	for i, m := range members {
		proofs += int(m.slots)
		if i > 0 && proofs > proveBatch {
			return i
		}
	}
	return len(members)
}

func (b *Builder) activate(e *epoch, m *member, proofs []wire.VrfSignature) {
	m.schedule = proposal.Schedule(proofs, e.id, b.params.LayersPerEpoch)
	e.members[m.node] = m
}

// prove requests proofs for the members' slots, stores them, and publishes the events.
func (b *Builder) prove(ctx context.Context, e *epoch, members []*member) error {
	var items []contract.VRFItem
	for _, m := range members {
		for j := range m.slots {
			items = append(items, contract.VRFItem{
				NodeID: m.node, Message: proposal.SlotMessage(m.beacon, e.id, m.nonce, j),
			})
		}
	}
	results := b.deps.Signer.Prove(ctx, items)
	var rows []db.Schedule
	var proved []*member
	for _, m := range members {
		proofs := results[:m.slots]
		results = results[m.slots:]
		if slices.ContainsFunc(proofs, func(r contract.VRFResult) bool { return r.Outcome != contract.Signed }) {
			b.deps.Log.Warn("eligibility proofs not available", telemetry.KeySmesher, m.node, telemetry.KeyEpoch, e.id)
			b.deps.Metrics.unsigned.WithLabelValues("eligibility").Inc()
			continue
		}
		rows = append(rows, db.Schedule{
			Node: m.node, Atx: m.atx, Beacon: m.beacon,
			Proofs: slicesx.Map(proofs, func(r *contract.VRFResult) wire.VrfSignature { return r.Proof }),
		})
		proved = append(proved, m)
	}
	if len(rows) == 0 {
		return nil
	}
	return b.storeSchedules(ctx, e, proved, rows)
}

// storeSchedules stores a row for each member, with an event, and then adds the members to the epoch.
func (b *Builder) storeSchedules(ctx context.Context, e *epoch, proved []*member, rows []db.Schedule) error {
	schedules := make([]map[wire.LayerID][]wire.VotingEligibility, len(rows))
	published := make([]contract.Outgoing, len(rows))
	for i := range rows {
		schedules[i] = proposal.Schedule(rows[i].Proofs, e.id, b.params.LayersPerEpoch)
		var err error
		if published[i], err = b.eligibilitiesEvent(e, &rows[i], schedules[i]); err != nil {
			return err
		}
	}
	err := b.deps.DB.Write(ctx, func(tx db.Queries) error {
		if err := tx.InsertSchedules(ctx, e.id, rows); err != nil {
			return err
		}
		return tx.Emit(ctx, published...)
	})
	if err != nil {
		return err
	}
	for i, m := range proved {
		m.schedule = schedules[i]
		e.members[m.node] = m
	}
	return nil
}

// eligibilitiesEvent returns the event for an identity's schedule.
func (b *Builder) eligibilitiesEvent(
	e *epoch, row *db.Schedule, schedule map[wire.LayerID][]wire.VotingEligibility,
) (contract.Outgoing, error) {
	body := &events.Eligibilities{
		Node: row.Node, Epoch: e.id, Beacon: row.Beacon, ATX: row.Atx, ActiveSetSize: uint32(e.set.Size),
	}
	for _, layer := range slices.Sorted(maps.Keys(schedule)) {
		body.Slots = append(body.Slots, events.SlotCount{Layer: layer, Count: uint32(len(schedule[layer]))})
	}
	return events.New(contract.ConsensusService, b.deps.Now(), fmt.Sprintf("%s-%d-%s", row.Node, e.id, row.Beacon),
		body)
}
