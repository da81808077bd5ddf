package post_test

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// freePow stands in for RandomX. Its hash meets every difficulty.
type freePow struct{}

func (freePow) Hash([]byte) ([32]byte, error) { return [32]byte{}, nil }

// An identity initializes a tiny amount of labels, and proves that it has them.
func Example() {
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	const numLabels = 1024
	params := post.Params{
		MinNumUnits: 1, MaxNumUnits: 1, LabelsPerUnit: numLabels, K1: 12, K2: 8, K3: 8,
		PowDifficulty: [32]byte{0xff}, Scrypt: post.Scrypt{N: 2, R: 1, P: 1},
	}
	statement := post.Statement{
		NodeID: wire.NodeID{1}, CommitmentATX: wire.ATXID{2}, Challenge: wire.Hash32{3}, NumUnits: 1,
	}

	// The labels are computed once, and belong to one identity.
	labeler, err := post.NewLabeler(params.Scrypt)
	check(err)
	labels := make([]byte, numLabels*post.LabelSize)
	labeler.Range(post.Commitment(statement.NodeID, statement.CommitmentATX), 0, labels, nil)

	// For each challenge, the prover scans them until a nonce has K2 hits.
	const pow = 0
	difficulty, err := post.ProvingDifficulty(params.K1, numLabels)
	check(err)
	scanner, err := post.NewScanner(statement.Challenge, 0, []uint64{pow}, difficulty)
	check(err)
	nonce, indices, found := post.NewTally(scanner, params.K2).Add(scanner.Scan(labels, 0, nil))
	fmt.Println("found:", found)

	// The verifier has no data. It computes only the labels that the proof names.
	verifier, err := post.NewVerifier(params, freePow{}, 1)
	check(err)
	task := post.Task{Proof: post.Finish(nonce, indices, pow, numLabels), Statement: statement}
	fmt.Println("valid:", verifier.Verify(&task) == nil)
	task.Statement.NodeID = wire.NodeID{9}
	fmt.Println("valid for another identity:", verifier.Verify(&task) == nil)
	// Output:
	// found: true
	// valid: true
	// valid for another identity: false
}

func ExampleParseMetadata() {
	metadata, err := post.ParseMetadata([]byte(`{
		"NodeId": "AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
		"CommitmentAtxId": "AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
		"LabelsPerUnit": 4294967296,
		"NumUnits": 4,
		"MaxFileSize": 4294967296
	}`))
	if err != nil {
		panic(err)
	}
	layout, err := metadata.Layout()
	if err != nil {
		panic(err)
	}
	fmt.Printf("%d GiB in %d files\n", layout.Labels*post.LabelSize>>30, layout.Files)
	// Output: 256 GiB in 64 files
}
