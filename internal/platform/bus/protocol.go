package bus

import (
	"cmp"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// protocolHeader has the version.Protocol of the sender of a request, a reply or a notification.
const protocolHeader = "Smeshery-Protocol"

// withProtocol names this program's protocol in a message.
func withProtocol(m *nats.Msg) *nats.Msg {
	if m.Header == nil {
		m.Header = make(nats.Header, 1)
	}
	m.Header[protocolHeader] = []string{version.Protocol()}
	return m
}

// protocolOf returns the protocol of a message's sender.
func protocolOf(m *nats.Msg) string { return firstHeader(m.Header, protocolHeader) }

// ProtocolError says that another process has another protocol, which is empty for release 0.4.0. Both processes may
// log the error, so other and self name them.
func ProtocolError(theirs, other, self string) *Error {
	return &Error{Code: OtherProtocol, class: errclass.OtherProtocol, Text: fmt.Sprintf(
		"%s uses internal protocol %.40q, but %s uses %q; run the same Smeshery release on both",
		other, cmp.Or(theirs, "v0.4.0"), self, version.Protocol())}
}

// refuseOtherProtocol replies with an error to the message of a process with another protocol, and reports whether it
// has. The replicas of all releases compare their databases, or two of them could sign for one identity.
func (s *Subscription) refuseOtherProtocol(m *nats.Msg) bool {
	if protocolOf(m) == version.Protocol() || s.subject == contract.Databases().Subject() {
		return false
	}
	err := ProtocolError(protocolOf(m), "the sender", s.conn.service)
	s.otherProtocol.Do(func() {
		s.conn.log.Warn("message refused", telemetry.KeySubject, s.subject, "reply", m.Reply, telemetry.KeyErr, err)
	})
	s.fail(&inbound{msg: m, arrived: time.Now()}, err)
	return true
}
