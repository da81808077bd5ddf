package store

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Code returns the SQLSTATE of an error of the server; empty for other errors.
func Code(err error) string {
	var pg *pgconn.PgError
	if errors.As(err, &pg) {
		return pg.Code
	}
	return ""
}

// Retryable reports whether a retry of the transaction may succeed.
func Retryable(err error) bool {
	switch Code(err) {
	case "40001", "40P01": // serialization failure, deadlock
		return true
	}
	return false
}

// Permanent reports whether the server rejected the statement or its values, so that it will do so again.
func Permanent(err error) bool {
	switch code := Code(err); code[:min(2, len(code))] {
	case "0A", "21", "22", "23", "42", "54": // unsupported, cardinality, data, constraint, syntax or access, limit
		return true
	}
	return false
}

// NotFound reports whether a query for one row returned none.
func NotFound(err error) bool { return errors.Is(err, pgx.ErrNoRows) }

// LoginRefused reports whether a connection has failed because of a password or a certificate of either side, or
// because their files are unreadable. Unlike an outage, that does not end by itself.
func LoginRefused(err error) bool {
	const invalidAuthorization, protocolViolation = "28", "08P01"
	if reply, ok := errors.AsType[*pgconn.PgError](err); ok {
		// PgBouncer has one code for all its errors.
		refusedByPooler := reply.Code == protocolViolation && strings.Contains(reply.Message, "authentication failed")
		return refusedByPooler || strings.HasPrefix(reply.Code, invalidAuthorization)
	}
	network, ok := errors.AsType[*net.OpError](err)
	isTLSAlert := ok && network.Op == "remote error"
	distrustsServer := wraps[*tls.CertificateVerificationError](err) ||
		wraps[x509.UnknownAuthorityError](err) || wraps[x509.CertificateInvalidError](err)
	return isTLSAlert || distrustsServer || wraps[*pgconn.ParseConfigError](err)
}

func wraps[E error](err error) bool { return errors.As(err, new(E)) }
