package errtext

import (
	"errors"
	"net"
	"strings"
)

// SubscriptionDenied reports whether a violation of NATS's permissions concerns a subscription. The protocol has only a
// text for it, and the client has one sentinel for subscribing and publishing.
func SubscriptionDenied(err error) bool { return contains(err, "violation for subscription to") }

// ClosedAfterHandshake reports whether NATS has hung up once it had seen the client's certificate, or none. The client
// has one sentinel for all errors of TLS.
func ClosedAfterHandshake(err error) bool { return contains(err, "after tls handshake") }

// PoolerRefusedLogin reports whether PgBouncer has refused a password. It has one SQLSTATE for all its errors.
func PoolerRefusedLogin(err error) bool { return contains(err, "authentication failed") }

// PostgresShutsDown reports whether Postgres refuses connections because it stops. It has the same SQLSTATE for
// starting and recovering.
func PostgresShutsDown(err error) bool { return contains(err, "shutting down") }

// PostgresUnreachable reports whether an error quotes a connection to Postgres that has failed or was lost. The reply
// of another service on the bus has no type for that.
func PostgresUnreachable(err error) bool {
	hasFailed := contains(err, "failed to connect") || contains(err, "connection refused")
	wasLost := contains(err, "unexpected eof") || contains(err, "conn closed")
	return hasFailed || wasLost
}

// MalformedRequest reports whether package http has refused to send a request. It has no types for these errors.
func MalformedRequest(err error) bool {
	return contains(err, "unsupported protocol scheme") || contains(err, "invalid header")
}

// DiskFull reports whether an error quotes ENOSPC. Logs of other programs and replies on the bus have no errno.
func DiskFull(err error) bool { return contains(err, "no space left on device") }

// TLSAlert reports whether the other side has ended a TLS connection with an alert. Package tls exports the type of
// alerts only for QUIC.
func TLSAlert(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "remote error"
}

func contains(err error, text string) bool {
	return err != nil && strings.Contains(strings.ToLower(err.Error()), text)
}
