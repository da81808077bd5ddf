package block

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Round is the round for certifiers in the hare eligibility oracle (spec 06 §3.7).
const Round = 1<<31 - 1

// maxPerSmesher limits how many blocks of one layer are cached for one identity. An
// honest one certifies one.
const maxPerSmesher = 8

// CertifierParams are the network's parameters (spec 06 §2).
type CertifierParams struct {
	EffectiveGenesis wire.LayerID
	// Threshold is the minimum sum of eligibility counts in a certificate.
	Threshold int
	// LayerBuffer is how many layers after the current one messages may be for.
	LayerBuffer uint32
	// LayersToKeep is the number of layers for which messages are kept.
	LayersToKeep uint32
	Strict       strict.Rules
}

// Validator checks what needs keys, weights and beacons.
type Validator interface {
	// BeaconKnown reports whether the beacon of the layer's epoch is known.
	BeaconKnown(layer wire.LayerID) bool
	// Signed verifies the signature, under the hare domain.
	Signed(m *wire.CertifyMessage) bool
	// Eligible validates proof and count for Round with the certificate committee. An
	// error means that a later call may know; the message is not at fault.
	Eligible(m *wire.CertifyMessage) (bool, error)
}

// Rows reads the rows of a layer.
type Rows func(layer wire.LayerID) ([]Row, error)

// Save is what to write when a certificate is complete, in one transaction:
// the certificate as a valid row, and the validity of the layer's other rows.
type Save struct {
	Layer       wire.LayerID
	Certificate wire.Certificate
	// Valid and Invalid are other blocks of the layer.
	Valid, Invalid []wire.BlockID
}

// Multiple reports whether the layer has another valid certificate. The output for the
// tortoise is then the empty block.
func (s *Save) Multiple() bool { return len(s.Valid) > 0 }

// collection has the messages for one block of a layer.
type collection struct {
	registered, done bool
	total            int
	messages         []wire.CertifyMessage
}

// collected has the messages for one layer.
type collected struct {
	blocks   map[wire.BlockID]*collection
	messages map[wire.NodeID]int
}

// Certifier collects certify messages into certificates (spec 06 §11).
type Certifier struct {
	params    CertifierParams
	validator Validator
	layers    map[wire.LayerID]*collected
}

// NewCertifier returns a certifier without messages.
func NewCertifier(params CertifierParams, validator Validator) *Certifier {
	return &Certifier{params: params, validator: validator, layers: make(map[wire.LayerID]*collected)}
}

func (c *Certifier) layer(id wire.LayerID) *collected {
	l := c.layers[id]
	if l == nil {
		l = &collected{blocks: make(map[wire.BlockID]*collection), messages: make(map[wire.NodeID]int)}
		c.layers[id] = l
	}
	return l
}

func (l *collected) block(id wire.BlockID) *collection {
	b := l.blocks[id]
	if b == nil {
		b = new(collection)
		l.blocks[id] = b
	}
	return b
}

// OnLayer drops the messages for layers that are too old.
func (c *Certifier) OnLayer(current wire.LayerID) {
	retained := wire.LayerID(c.params.LayersToKeep)
	if current <= retained {
		return
	}
	for id := range c.layers {
		if id < current-retained {
			delete(c.layers, id)
		}
	}
}

// OnMessage validates a certify message from gossip (spec 06 §11.3). If it completes a
// certificate, it returns a Save. The error is internal, or a RuleError; with
// RuleMultipleCertificates there is a Save that must also be written.
func (c *Certifier) OnMessage(raw []byte, current wire.LayerID, rows Rows) (validation.Action, *Save, error) {
	var m wire.CertifyMessage
	if err := codec.Decode(raw, &m); err != nil {
		return validation.Reject, nil, violation(RuleMalformed, "%v", err)
	}
	if !c.validator.BeaconKnown(m.LayerID) {
		return validation.Ignore, nil, violation(RuleUnknownBeacon, "layer %d", m.LayerID)
	}
	if !c.inTime(m.LayerID, current) {
		return validation.Ignore, nil, violation(RuleUnexpectedLayer, "layer %d in layer %d", m.LayerID, current)
	}
	l := c.layers[m.LayerID]
	alreadyCertified := l != nil && l.blocks[m.BlockID] != nil && l.blocks[m.BlockID].done
	if alreadyCertified {
		return validation.Accept, nil, nil
	}
	if !c.validator.Signed(&m) {
		return validation.Reject, nil, violation(RuleMalformed, "signature of %s", m.SmesherID)
	}
	if ok, err := c.validator.Eligible(&m); !ok || err != nil {
		return validation.Ignore, nil, err
	}
	l = c.layer(m.LayerID)
	if c.counts(l, &m) {
		l.messages[m.SmesherID]++
		b := l.block(m.BlockID)
		b.messages = append(b.messages, m)
		b.total += int(m.EligibilityCnt)
	}
	save, err := c.complete(m.LayerID, m.BlockID, rows)
	if err != nil {
		return validation.Ignore, save, err
	}
	return validation.Accept, save, nil
}

// counts reports whether a valid message is collected. Others would only fill the certificate, or under the strict
// rules count an identity's seats twice (spec 10 §10).
func (c *Certifier) counts(l *collected, m *wire.CertifyMessage) bool {
	if m.EligibilityCnt == 0 || l.messages[m.SmesherID] >= maxPerSmesher {
		return false
	}
	b := l.blocks[m.BlockID]
	if b == nil || !c.params.Strict.InLayer(m.LayerID) {
		return true
	}
	hasSameSender := func(other wire.CertifyMessage) bool { return other.SmesherID == m.SmesherID }
	return !slices.ContainsFunc(b.messages, hasSameSender)
}

// inTime reports whether a message for the layer is accepted now.
func (c *Certifier) inTime(layer, current wire.LayerID) bool {
	buffer := uint64(c.params.LayerBuffer)
	low := uint64(c.params.EffectiveGenesis)
	if uint64(current) > buffer+1 {
		low = uint64(current) - buffer - 1
	}
	return uint64(layer) >= low && uint64(layer) <= uint64(current)+buffer
}

// Register sets the local hare output of a layer. With the collected messages, this may
// complete a certificate; the results are the same as for OnMessage.
func (c *Certifier) Register(layer wire.LayerID, block wire.BlockID, rows Rows) (*Save, error) {
	c.layer(layer).block(block).registered = true
	return c.complete(layer, block, rows)
}

func (c *Certifier) complete(layer wire.LayerID, block wire.BlockID, rows Rows) (*Save, error) {
	b := c.layer(layer).blocks[block]
	collecting := b != nil && b.registered && !b.done
	if !collecting || b.total < c.params.Threshold {
		return nil, nil
	}
	certificate := wire.Certificate{
		BlockID: block, Signatures: slices.Clone(b.messages[:min(len(b.messages), wire.MaxCertificateMessages)]),
	}
	save, err := c.save(layer, certificate, rows)
	if save != nil {
		// Later messages are accepted without validation.
		b.done = true
		b.messages = nil
	}
	return save, err
}

// Unsaved takes back a Save that could not be written: the next message or Register
// completes the certificate again.
func (c *Certifier) Unsaved(save *Save) {
	if b := c.layer(save.Layer).block(save.Certificate.BlockID); b.done && b.registered {
		b.done = false
		b.messages = save.Certificate.Signatures
	}
}

// OnCertificate validates a certificate that was fetched from a peer (spec 06 §11.4,
// §11.5). With RuleInvalidCertificate there is no Save; the other results are the same as for
// OnMessage.
func (c *Certifier) OnCertificate(layer wire.LayerID, certificate *wire.Certificate, rows Rows) (*Save, error) {
	ok, err := c.valid(layer, certificate)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, violation(RuleInvalidCertificate, "block %s in layer %d", certificate.BlockID, layer)
	}
	return c.save(layer, *certificate, rows)
}

// valid compares the sum of the counts of valid messages with the threshold. The sum
// has 16 bits and wraps. Layer, block and identities of the messages are not compared,
// as in go-spacemesh, unless the strict rules apply.
func (c *Certifier) valid(layer wire.LayerID, certificate *wire.Certificate) (bool, error) {
	messages := certificate.Signatures
	if c.params.Strict.InLayer(layer) {
		messages = firstOfEachSmesher(Pertinent(certificate, layer))
	}
	var sum uint16
	for i := range messages {
		m := &messages[i]
		if !c.validator.Signed(m) {
			continue
		}
		ok, err := c.validator.Eligible(m)
		if err != nil {
			return false, err
		}
		if ok {
			sum += m.EligibilityCnt
		}
	}
	return int(sum) >= c.params.Threshold, nil
}

// firstOfEachSmesher removes the later messages of each identity.
func firstOfEachSmesher(messages []wire.CertifyMessage) []wire.CertifyMessage {
	seen := make(map[wire.NodeID]bool, len(messages))
	return slices.DeleteFunc(messages, func(m wire.CertifyMessage) bool {
		repeated := seen[m.SmesherID]
		seen[m.SmesherID] = true
		return repeated
	})
}

// save sets the validity of the other rows of the layer: an output without certificate
// becomes invalid, a valid certificate stays valid.
func (c *Certifier) save(layer wire.LayerID, certificate wire.Certificate, rows Rows) (*Save, error) {
	stored, err := rows(layer)
	if err != nil {
		return nil, err
	}
	s := &Save{Layer: layer, Certificate: certificate}
	for _, row := range stored {
		if row.Block == certificate.BlockID {
			continue
		}
		var ok bool
		if row.Certificate != nil {
			if ok, err = c.valid(layer, row.Certificate); err != nil {
				return nil, err
			}
		}
		if ok {
			s.Valid = append(s.Valid, row.Block)
		} else {
			s.Invalid = append(s.Invalid, row.Block)
		}
	}
	if !s.Multiple() {
		return s, nil
	}
	c.layer(layer).block(certificate.BlockID).done = true
	return s, violation(RuleMultipleCertificates, "layer %d", layer)
}

// Pertinent returns those messages of a fetched certificate that a Certifier would collect from gossip: distinct ones
// for its block and a layer, and few of each identity. The rule of spec 06 §11.4 counts all, by which any peer could
// relabel a true certificate, or repeat one message, and so turn a node against those that took part in hare.
func Pertinent(c *wire.Certificate, layer wire.LayerID) (out []wire.CertifyMessage) {
	seen := make(map[wire.NodeID][]wire.CertifyMessage)
	for _, m := range c.Signatures {
		own := seen[m.SmesherID]
		isForBlock := m.LayerID == layer && m.BlockID == c.BlockID
		isNewAndFits := len(own) < maxPerSmesher && !slices.Contains(own, m)
		if isForBlock && isNewAndFits {
			seen[m.SmesherID] = append(own, m)
			out = append(out, m)
		}
	}
	return out
}
