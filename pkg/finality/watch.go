package finality

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Ballot has the values of a ballot that a Watch needs.
type Ballot struct {
	Node wire.NodeID
	// Weight is the weight of the identity's ATX, and Slots its number of eligibilities in the epoch. The ballot uses
	// Proofs of them.
	Weight        uint64
	Slots, Proofs uint32
}

// Network is what a node knows of its network.
type Network interface {
	// Ballots returns the ballots of a layer. With onlyAgreeing, it leaves out those that vote for another history.
	Ballots(layer wire.LayerID, onlyAgreeing bool) []Ballot
	// Slots returns how many eligibilities an identity has in an epoch at least; 0 without an ATX.
	Slots(epoch wire.EpochID, node wire.NodeID) (slots uint32, isMalicious bool)
	// Size returns the number and the weight of the ATXs that vote in an epoch.
	Size(epoch wire.EpochID) (atxs int, weight uint64)
}

// voter is an identity that has recently voted.
type voter struct {
	node wire.NodeID
	// weight is what the voter counts for. It takes the value of nextWeight when an epoch begins, because a weight that
	// changed with a ballot would depend on the lottery.
	weight, nextWeight uint64
	// joined is the layer of the ballot that has made it a voter, and last the layer of its last ballot.
	joined, last wire.LayerID
	// slots is for this epoch, and slotsBefore for the one before. Both exclude the ballot with which it has joined.
	slots, slotsBefore uint32
	isMalicious        bool
}

// Watch follows who votes. It is not safe for concurrent use.
type Watch struct {
	layersPerEpoch uint32
	// salt is secret, so that nobody can choose identities that are in the sample.
	salt uint64

	// observed is the last layer whose ballots were read. The layers up to settled are in no period any more.
	observed, settled wire.LayerID
	// since is the layer in which the wait began; 0 if there is none.
	since  wire.LayerID
	voters []voter
	places map[wire.NodeID]int

	// verdict and share are the result of the last layer.
	verdict verdict
	share   float64
}

// New returns a Watch without voters, which reads the ballots after a layer.
func New(layersPerEpoch uint32, salt uint64, after wire.LayerID) *Watch {
	return &Watch{
		layersPerEpoch: layersPerEpoch, salt: salt, observed: after, settled: after,
		places: make(map[wire.NodeID]int),
	}
}

// Observed returns the last layer whose ballots were read.
func (w *Watch) Observed() wire.LayerID { return w.observed }

// Voters returns the number of identities that the Watch follows.
func (w *Watch) Voters() int { return len(w.voters) }

// Holds reports whether no further layer may become final. That begins some layers before a wait if it is still
// uncertain how much weight is silent.
func (w *Watch) Holds() bool { return w.since > 0 || w.verdict >= suspect }

// Waiting returns the layer in which the wait began, and the share of the weight that was last found silent. Both are 0
// if there is no wait.
func (w *Watch) Waiting() (since wire.LayerID, share float64) {
	if w.since == 0 {
		return 0, 0
	}
	return w.since, max(w.share, 1.0/3)
}

// lateLayers is for how many layers the ballots are read again, because some arrive after their layer was processed.
const lateLayers = 3

// Observe reads the ballots up to the layer last. The layers up to evicted have none any more.
func (w *Watch) Observe(network Network, evicted, last wire.LayerID) {
	cannotHeal := w.since > 0 && w.since <= evicted
	if cannotHeal { // reading the remaining layers again finds a silence that began later
		*w = *New(w.layersPerEpoch, w.salt, evicted)
	}
	firstLate := max(w.observed+1-min(w.observed, lateLayers), w.settled+1, w.startOfEpoch())
	for layer := firstLate; layer <= w.observed; layer++ {
		w.read(network, layer)
	}
	for w.observed < last {
		w.observed++
		if w.observed.FirstInEpoch(w.layersPerEpoch) {
			w.beginEpoch()
		}
		w.read(network, w.observed)
		if w.observed < last && (w.observed + 1).FirstInEpoch(w.layersPerEpoch) {
			w.decide(network) // before the next epoch forgets the silent voters
		}
	}
	w.decide(network)
}

func (w *Watch) epoch() wire.EpochID { return w.observed.Epoch(w.layersPerEpoch) }

func (w *Watch) startOfEpoch() wire.LayerID { return w.epoch().FirstLayer(w.layersPerEpoch) }

// beginEpoch forgets the voters without a ballot in the epoch that has ended, unless the Watch holds.
func (w *Watch) beginEpoch() {
	for i := range w.voters {
		w.voters[i].slotsBefore = w.voters[i].slots
	}
	if w.Holds() {
		return
	}
	start := w.observed - wire.LayerID(w.layersPerEpoch)
	w.voters = slices.DeleteFunc(w.voters, func(v voter) bool { return v.last < start || v.nextWeight == 0 })
	for i := range w.voters {
		w.voters[i].weight = w.voters[i].nextWeight
	}
	w.index()
}

func (w *Watch) index() {
	w.places = make(map[wire.NodeID]int, len(w.voters))
	for i := range w.voters {
		w.places[w.voters[i].node] = i
	}
}

// read records the ballots of a layer in the current epoch. A repeat changes nothing.
func (w *Watch) read(network Network, layer wire.LayerID) {
	isWaiting := w.since > 0
	sample := w.sampleOf(network.Size(w.epoch()))
	for _, ballot := range network.Ballots(layer, isWaiting) {
		weight := sample.weight(ballot.Node, ballot.Weight)
		if at, known := w.places[ballot.Node]; known {
			w.record(&w.voters[at], &ballot, weight, layer)
		} else if weight > 0 && !isWaiting {
			w.places[ballot.Node] = len(w.voters)
			w.voters = append(w.voters, voter{
				node: ballot.Node, weight: weight, nextWeight: weight, joined: layer, last: layer,
				slots: ballot.Slots - min(ballot.Slots, ballot.Proofs),
			})
		}
	}
}

func (w *Watch) record(v *voter, ballot *Ballot, weight uint64, layer wire.LayerID) {
	v.last = max(v.last, layer)
	v.nextWeight = weight
	if v.joined < w.startOfEpoch() {
		v.slots = ballot.Slots
	}
	votesInMostLayers := ballot.Slots >= w.layersPerEpoch
	if votesInMostLayers && w.since == 0 { // a large farm that has grown counts in full at once
		v.weight = max(v.weight, weight)
	}
}

// decide begins or ends the wait, by the shortest period that is conclusive.
func (w *Watch) decide(network Network) {
	w.lookUp(network)
	w.verdict = unknown
	for _, first := range w.periods() {
		count := w.count(first)
		found := count.verdict()
		w.verdict = max(w.verdict, found)
		if found == silent {
			w.share = count.silentShare()
			w.beginWait()
			return
		}
		if found == present {
			w.endWait(first)
			return
		}
	}
}

func (w *Watch) beginWait() {
	if w.since == 0 {
		w.since = w.observed
		w.settled = w.observed
	}
}

// endWait keeps the layers before first out of later periods, in which they would look like a new silence.
func (w *Watch) endWait(first wire.LayerID) {
	if w.since > 0 {
		w.since = 0
		w.settled = first - 1
	}
}

// lookUp finds the malicious voters, and the slots of those that have not voted in this epoch. Their ATXs may be late.
func (w *Watch) lookUp(network Network) {
	epoch := w.epoch()
	start := w.startOfEpoch()
	for i := range w.voters {
		v := &w.voters[i]
		var slots uint32
		slots, v.isMalicious = network.Slots(epoch, v.node)
		if v.last < start {
			v.slots = slots
		}
	}
}

// periods returns the first layers of the periods that end with the observed layer, the shortest period first.
func (w *Watch) periods() (firsts []wire.LayerID) {
	start := w.startOfEpoch()
	oldest := max(w.settled+1, start-min(start, wire.LayerID(w.layersPerEpoch)))
	if oldest > w.observed {
		return nil
	}
	for length := wire.LayerID(1); length <= w.observed-oldest; length += max(1, length/2) {
		firsts = append(firsts, w.observed+1-length)
	}
	return append(firsts, oldest)
}
