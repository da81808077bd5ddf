package importer

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Unite leaves each key in one of the plans: in the plan of the directory in which it is furthest. There it gets what
// it has signed according to all of them.
func Unite(plans []*Plan) {
	copies := make(map[wire.NodeID][]*Identity)
	for _, p := range plans {
		for _, i := range p.Identities {
			copies[i.Key.NodeID()] = append(copies[i.Key.NodeID()], i)
		}
	}
	for _, all := range copies {
		slices.SortStableFunc(all, func(a, b *Identity) int { return b.reached().compare(a.reached()) })
		for _, other := range all[1:] {
			all[0].absorb(other)
		}
	}
	for _, p := range plans {
		p.Identities = slices.DeleteFunc(p.Identities, func(i *Identity) bool { return copies[i.Key.NodeID()][0] != i })
	}
}

// reached returns how far this copy of the identity has come.
func (i *Identity) reached() position {
	var reached position
	progress := i.Records.Progress
	if i.Last != nil {
		reached.targetEpoch = int(i.Last.PublishEpoch) + 1
	}
	if progress.NIPoST != nil {
		reached.niposts = 1
	}
	if progress.Challenge != nil {
		reached.challengeEpoch = int(progress.Challenge.PublishEpoch)
		reached.registrations = len(progress.Registrations)
	}
	return reached
}

// position is how far a copy of an identity has come. Each field is 0 if the copy has nothing of that kind.
type position struct {
	// targetEpoch is the epoch in which its last ATX counts.
	targetEpoch                            int
	niposts, challengeEpoch, registrations int
}

// compare is positive if p is further. The last ATX counts first, because progress that builds on an older ATX would
// give that ATX a second successor.
func (p position) compare(other position) int {
	return cmp.Or(
		cmp.Compare(p.targetEpoch, other.targetEpoch),
		cmp.Compare(p.niposts, other.niposts),
		cmp.Compare(p.challengeEpoch, other.challengeEpoch),
		cmp.Compare(p.registrations, other.registrations),
	)
}

// absorb adds the history of a copy that is not further.
func (i *Identity) absorb(other *Identity) {
	i.Copies = append(i.Copies, other)
	i.Malicious = i.Malicious || other.Malicious
	i.addSigned(other.Records.Signed)
	i.Records.Closed = append(i.Records.Closed, other.Records.Closed...)

	ours := i.Records.Progress
	theirs := other.Records.Progress
	// With a NIPoST, the other node may have signed its ATX. This node would sign a different one.
	buildSameATX := reflect.DeepEqual(ours.NIPoST, theirs.NIPoST) && reflect.DeepEqual(ours.Challenge, theirs.Challenge)
	if theirs.NIPoST != nil && !buildSameATX {
		i.Records.Close(signing.SlotATX, theirs.Challenge.PublishEpoch)
	}
	ours.InitialPost = cmp.Or(ours.InitialPost, theirs.InitialPost)
	i.first = cmp.Or(i.first, other.first)
	if i.Data == nil || !i.Data.Stored.Complete {
		i.Data = cmp.Or(other.Data, i.Data)
	}
	i.noteData()
}

// addSigned adds the slots that the identity lacks.
func (i *Identity) addSigned(more []records.Slot) {
	type slot struct {
		kind         string
		major, minor uint32
	}
	hashes := make(map[slot]wire.Hash32)
	for _, s := range i.Records.Signed {
		hashes[slot{s.Kind, s.Major, s.Minor}] = s.Hash
	}
	for _, s := range more {
		switch hash, known := hashes[slot{s.Kind, s.Major, s.Minor}]; {
		case !known:
			i.Records.Signed = append(i.Records.Signed, s)
		case hash != s.Hash:
			i.Conflict = fmt.Sprintf("%s %d", s.Kind, s.Major)
		}
	}
}
