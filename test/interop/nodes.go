package interop

import "github.com/smeshery/smeshery/app/testnet"

// checker has the checks of a network.
type checker struct {
	*testnet.Network
	dir string
}

// member has the checks of a node.
type member struct{ *testnet.Member }

func (n *checker) members() (all []member) {
	for _, m := range n.Members() {
		all = append(all, member{m})
	}
	return all
}

// kind names the program that runs a node.
func kind(n testnet.Node) string {
	if n.GoSpacemesh {
		return "go-spacemesh"
	}
	return "Smeshery"
}
