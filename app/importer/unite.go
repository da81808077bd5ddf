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
		slices.SortStableFunc(all, func(a, b *Identity) int { return slices.Compare(b.reached(), a.reached()) })
		for _, other := range all[1:] {
			all[0].absorb(other)
		}
	}
	for _, p := range plans {
		p.Identities = slices.DeleteFunc(p.Identities, func(i *Identity) bool { return copies[i.Key.NodeID()][0] != i })
	}
}

// reached orders the copies of an identity. The last ATX comes first: progress that builds on an older one would
// give that ATX a second successor.
func (i *Identity) reached() []int {
	r := make([]int, 4)
	p := i.Records.Progress
	if i.Last != nil {
		r[0] = int(i.Last.PublishEpoch) + 1
	}
	if p.NIPoST != nil {
		r[1] = 1
	}
	if p.Challenge != nil {
		r[2] = int(p.Challenge.PublishEpoch)
		r[3] = len(p.Registrations)
	}
	return r
}

// absorb adds the history of a copy that is not further.
func (i *Identity) absorb(other *Identity) {
	i.Copies = append(i.Copies, other)
	i.Malicious = i.Malicious || other.Malicious
	i.addSigned(other.Records.Signed)
	i.Records.Closed = append(i.Records.Closed, other.Records.Closed...)

	p := i.Records.Progress
	theirs := other.Records.Progress
	// With a NIPoST, the other node may have signed its ATX. This node would sign a different one.
	if theirs.NIPoST != nil && !(reflect.DeepEqual(p.NIPoST, theirs.NIPoST) &&
		reflect.DeepEqual(p.Challenge, theirs.Challenge)) {
		i.Records.Close(signing.SlotATX, theirs.Challenge.PublishEpoch)
	}
	p.InitialPost = cmp.Or(p.InitialPost, theirs.InitialPost)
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
