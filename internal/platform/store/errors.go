package store

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/errtext"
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
	const tooManyConnections = "53300"
	if Code(err) == tooManyConnections {
		return false // pgx then tries again without TLS, which the server may refuse
	}
	return hasRefusal(err)
}

// hasRefusal looks at the attempts at all hosts, of which errors.As would find only the first.
func hasRefusal(err error) bool {
	const invalidAuthorization, protocolViolation = "28", "08P01"
	switch err := err.(type) { //nolint:errorlint // it unwraps the errors itself
	case *pgconn.PgError:
		refusedByPooler := err.Code == protocolViolation && errtext.PoolerRefusedLogin(err)
		return refusedByPooler || strings.HasPrefix(err.Code, invalidAuthorization)
	case *net.OpError:
		return errtext.TLSAlert(err)
	case *tls.CertificateVerificationError, x509.UnknownAuthorityError, x509.CertificateInvalidError,
		*pgconn.ParseConfigError:
		return true
	case interface{ Unwrap() []error }:
		return slices.ContainsFunc(err.Unwrap(), hasRefusal)
	case interface{ Unwrap() error }:
		return hasRefusal(err.Unwrap())
	}
	return false
}
