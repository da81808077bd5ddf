package poet

// Statement computes the root over a round's members from a stream, and keeps none of them. The zero value has
// no members.
type Statement struct {
	parked forest
	next   Node // a parameter would be allocated for each member
}

// Add appends a challenge, in the order of the registrants' ids.
func (s *Statement) Add(member Node) {
	s.parked.join = joinMembers
	s.next = member
	s.parked.add(&s.next)
}

// Bytes returns the root; it is empty without members (spec 03 §4).
func (s *Statement) Bytes() []byte {
	if root, ok := s.parked.root(); ok {
		return root[:]
	}
	return nil
}
