package poet

import "github.com/smeshery/smeshery/pkg/wire"

// Prove does the work of a whole round in memory, and returns its proof. It is for short rounds.
func Prove(statement Node, leaves uint64) (proof wire.PoetProof, _ error) {
	work, err := NewWork(statement[:], DefaultStoredLayer)
	if err != nil {
		return proof, err
	}
	nodes := work.Advance(leaves, nil)
	opening, err := NewOpening(work.Checkpoint(), SecurityParam)
	if err != nil {
		return proof, err
	}
	if err := opening.AddNodes(nodes); err != nil {
		return proof, err
	}
	subtrees, err := opening.Subtrees()
	if err != nil {
		return proof, err
	}
	for i := range subtrees {
		if err := subtrees[i].Recompute(); err != nil {
			return proof, err
		}
	}
	return opening.Proof(), nil
}
