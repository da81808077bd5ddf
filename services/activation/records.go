package activation

import "github.com/smeshery/smeshery/services/activation/internal/keys/records"

type (
	// Records are the guard records and the progress of an identity that comes from another node,
	// as in the document of Transfer.Export.
	Records = records.Document
	// RecordsSlot is a slot that the identity signed in.
	RecordsSlot = records.Slot
	// RecordsClosed are slots that the identity may have signed in.
	RecordsClosed = records.Closed
	// RecordsLastATX is the newest ATX that the identity published.
	RecordsLastATX = records.LastATX
	// RecordsProgress is what the identity has done for its next ATX.
	RecordsProgress = records.Progress
	// RecordsInitialPost is the identity's initial PoST proof.
	RecordsInitialPost = records.InitialPost
	// RecordsChallenge is what the identity registers with PoETs.
	RecordsChallenge = records.Challenge
	// RecordsRegistration is a PoET that accepted the challenge.
	RecordsRegistration = records.Registration
	// RecordsNIPoST is the PoST proof on the PoET's proof.
	RecordsNIPoST = records.NIPoST
	// RecordsCertificate is a certifier's certificate for the PoST proof.
	RecordsCertificate = records.Certificate
	// RecordsChain has the ATXs and PoET proofs that the identity builds on, for a node that lacks
	// them.
	RecordsChain = records.Chain
	// RecordsChainATX is an ATX of a RecordsChain.
	RecordsChainATX = records.ChainATX
	// RecordsPoetProof is a PoET proof of a RecordsChain.
	RecordsPoetProof = records.PoetProof
	// RecordsData describes the PoST data that the identity has.
	RecordsData = records.Data
)
