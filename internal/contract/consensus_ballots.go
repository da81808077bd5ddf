package contract

// MaxChainBytes is the size of all bodies of a BallotChain together.
const MaxChainBytes = 8 << 20

// ImportBallots validates the ballots of many layers and stores them in one transaction. It may leave
// out any of them; SyncIn has the result for those, with what they lack. A repeat stores none twice.
func ImportBallots() Endpoint[BallotChain, StoredBallots] {
	return Endpoint[BallotChain, StoredBallots]{
		subject: "consensus.import_ballots", owner: ConsensusService,
		Request: message[BallotChain](), Reply: message[StoredBallots](),
	}
}
