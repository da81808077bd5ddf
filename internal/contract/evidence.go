package contract

import "github.com/smeshery/smeshery/pkg/signing"

// LetsSign reports whether the status has the evidence that an identity needs to end its listening. A record that may
// lack an ATX needs evidence that the network would have shown that ATX, unless an operator has confirmed that the
// network has stopped. A record that came from another node or database needs that evidence only where it can exist.
func (m *GossipReply) LetsSign(listening signing.Reason) bool {
	switch {
	case listening == signing.NetworkStopped:
		return true
	case m.Evidence == EvidenceImpossible:
		return listening == signing.Imported || listening == signing.DatabaseMoved
	}
	return m.Evidence == EvidenceFound && !m.Silent
}
