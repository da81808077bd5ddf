package poet_test

import (
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/poet"
)

// A whole round: the server commits to its members, works, and proves the work. A member verifies both.
func Example() {
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	challenges := []poet.Node{{1}, {2}, {3}}
	members := poet.NewMembershipTree(challenges)
	statement, _ := members.Root()

	// A real server adds leaves until the round ends, and keeps the returned nodes on disk.
	work, err := poet.ResumeWork(poet.Checkpoint{Statement: statement[:]})
	check(err)
	stored := work.Advance(1000, nil)

	// The proof opens some of the leaves.
	opening, err := poet.NewOpening(work.Checkpoint(), poet.SecurityParam)
	check(err)
	check(opening.AddNodes(stored))
	subtrees, err := opening.Subtrees()
	check(err)
	for i := range subtrees {
		check(subtrees[i].Recompute())
	}
	proof := opening.Proof()

	// The first member checks that the work was done, and that it began after its registration.
	check(poet.VerifyProof(statement[:], &proof, poet.SecurityParam))
	path, err := members.Prove(0)
	check(err)
	check(poet.VerifyMembership(statement, challenges[:1], []uint64{0}, path))
	fmt.Printf("verified %d of %d leaves\n", len(proof.ProvenLeaves), proof.LeafCount)
	// Output: verified 150 of 1000 leaves
}

func ExampleSchedule() {
	mainnet := poet.Schedule{
		Genesis:       time.Date(2023, time.July, 14, 8, 0, 0, 0, time.UTC),
		EpochDuration: 14 * 24 * time.Hour,
		PhaseShift:    240 * time.Hour,
		CycleGap:      12 * time.Hour,
	}
	round := mainnet.OpenRound(time.Date(2023, time.August, 1, 0, 0, 0, 0, time.UTC))
	fmt.Println("register for round", round, "before", mainnet.RoundStart(round).Format(time.DateTime))
	fmt.Println("fetch its proof after", mainnet.RoundEnd(round).Format(time.DateTime))
	// Output:
	// register for round 1 before 2023-08-07 08:00:00
	// fetch its proof after 2023-08-20 20:00:00
}
