package survey

// State is the phase of a survey.
type State uint8

// States.
const (
	// Listing polls the current epoch and the one before.
	Listing State = iota
	// ListingNewEpoch repeats that, because an epoch has begun. It does so only once: with short epochs, another one
	// could begin during each wait for a peer that stalls.
	ListingNewEpoch
	// Choosing waits for WitnessedEpochs, to choose the next older epoch.
	Choosing
	// Relisting polls witnesses for an older epoch. Stale peers may have completed it, and the last ATX of an identity
	// can be in any epoch.
	Relisting
	// Pausing waits before the same epoch is polled again, however often that is needed.
	Pausing
	// Confirming goes on asking for the last two epochs, if few peers have listed them. That delays nothing, but an
	// identity that is listening meanwhile learns of an ATX that only a late peer has.
	Confirming
	// Reconfirming asks all peers again, because a witness may have been fetching such an ATX itself. An identity
	// listens for one to two layers, so this state begins after half a layer, and ends after two.
	Reconfirming

	// Done: the survey has reported all that it can.
	Done
	// Fruitless: the survey was only for witnesses, and has found none.
	Fruitless
	// Interrupted: a gap has come before the last report.
	Interrupted
)

// IsFinal reports whether the survey has ended.
func (s State) IsFinal() bool { return s >= Done }

// Goal is whose lists count.
type Goal uint8

// Goals.
const (
	// AnyPeer never ends a poll without a list.
	AnyPeer Goal = iota
	// OnlyWitnesses is for epochs that other peers have listed already.
	OnlyWitnesses
)
