package poets

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/spool"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// A block is a subtree of the membership tree.
	blockHeight = 10
	blockSize   = 1 << blockHeight
	nodeSize    = len(poet.Node{})
	// indexBits are enough for rest.MaxMembers.
	indexBits = 24
)

// members are the challenges of a round, of which a node needs a few among millions. They are in a temporary file,
// and take eight bytes of memory each. After finish they are safe for concurrent use.
type members struct {
	file spool.File
	// blocks are nil where the file has them. The last is in memory, and so are all that the disk has refused.
	blocks [][]poet.Node
	// keys has the first bits of each challenge, followed by its index.
	keys []uint64
	// roots has the root of each block, and upper is the tree over these roots.
	roots []poet.Node
	upper *poet.MembershipTree
}

// keyOf returns the first bits of a challenge, followed by zeros in the place of its index.
func keyOf(challenge poet.Node) uint64 {
	return binary.BigEndian.Uint64(challenge[:]) >> indexBits << indexBits
}

func (m *members) add(challenge poet.Node) {
	if len(m.keys)%blockSize == 0 {
		m.storeLast()
		m.blocks = append(m.blocks, make([]poet.Node, 0, blockSize))
	}
	last := &m.blocks[len(m.blocks)-1]
	*last = append(*last, challenge)
	index := uint64(len(m.keys))
	m.keys = append(m.keys, keyOf(challenge)|index)
}

// storeLast moves the last block, which is full, to the file. A full disk costs memory, and not the epoch.
func (m *members) storeLast() {
	last := len(m.blocks) - 1
	if last < 0 {
		return
	}
	var statement poet.Statement
	raw := make([]byte, 0, blockSize*nodeSize)
	for _, member := range m.blocks[last] {
		statement.Add(member)
		raw = append(raw, member[:]...)
	}
	m.roots = append(m.roots, poet.Node(statement.Bytes()))
	fileHasAllEarlierBlocks := m.file.Size() == int64(last*len(raw))
	if fileHasAllEarlierBlocks {
		if _, err := m.file.Write(raw); err == nil {
			m.blocks[last] = nil
		}
	}
}

// finish returns the statement of the round, which is zero without members.
func (m *members) finish() poet.Node {
	if len(m.blocks) > 0 {
		root, _ := m.proveInBlock(m.blocks[len(m.blocks)-1], 0)
		m.roots = append(m.roots, root)
	}
	slices.Sort(m.keys)
	m.upper = poet.NewMembershipTree(m.roots)
	root, _ := m.upper.Root()
	return root
}

// proveInBlock returns the root of a block, and the proof of one of its members. Beside other blocks, a short one is
// padded with a zero node in each layer (spec 03 §3.4).
func (m *members) proveInBlock(block []poet.Node, index uint64) (poet.Node, []wire.Hash32) {
	tree := poet.NewMembershipTree(block)
	root, _ := tree.Root()
	nodes, _ := tree.Prove(index) // the index is in the block
	for len(m.blocks) > 1 && len(nodes) < blockHeight {
		root = poet.MembershipNode(root, poet.Node{})
		nodes = append(nodes, wire.Hash32{})
	}
	return root, nodes
}

// prove returns the membership proof of a challenge, or ErrNotMember. The sorted keys show which blocks have a member
// with the same first bits, and only these blocks are read.
func (m *members) prove(challenge poet.Node) (wire.MerkleProofV1, error) {
	const indexMask = 1<<indexBits - 1
	prefix := keyOf(challenge)
	first, _ := slices.BinarySearch(m.keys, prefix)
	searchedBlock := -1
	for _, key := range m.keys[first:] {
		if key&^indexMask != prefix {
			break
		}
		blockIndex := int(key&indexMask) / blockSize
		if blockIndex == searchedBlock { // a PoET can choose many members with the same prefix
			continue
		}
		searchedBlock = blockIndex
		block, err := m.block(blockIndex)
		if err != nil {
			return wire.MerkleProofV1{}, err
		}
		if i := slices.Index(block, challenge); i >= 0 {
			return m.proveAt(blockIndex, block, i)
		}
	}
	return wire.MerkleProofV1{}, ErrNotMember
}

func (m *members) proveAt(at int, block []poet.Node, i int) (wire.MerkleProofV1, error) {
	root, lower := m.proveInBlock(block, uint64(i))
	if root != m.roots[at] {
		return wire.MerkleProofV1{}, fmt.Errorf("block %d of the members has changed on the disk", at)
	}
	upper, err := m.upper.Prove(uint64(at))
	return wire.MerkleProofV1{Nodes: append(lower, upper...), LeafIndex: uint64(at*blockSize + i)}, err
}

func (m *members) block(at int) ([]poet.Node, error) {
	if m.blocks[at] != nil {
		return m.blocks[at], nil
	}
	raw := make([]byte, blockSize*nodeSize)
	block := make([]poet.Node, blockSize)
	if _, err := m.file.ReadAt(raw, int64(at*len(raw))); err != nil {
		return nil, fmt.Errorf("read members: %w", err)
	}
	for i := range block {
		block[i] = poet.Node(raw[i*nodeSize:])
	}
	return block, nil
}
