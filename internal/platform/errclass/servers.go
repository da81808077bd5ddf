package errclass

import (
	"crypto/tls"
	"errors"
	"io"
	"net/http"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/platform/errtext"
)

// OfHTTP returns the class of a reply with a status.
func OfHTTP(status int) Class {
	switch {
	case status == http.StatusUnauthorized:
		return Login
	case status == http.StatusForbidden:
		return Privilege
	case status == http.StatusTooManyRequests:
		return RateLimit
	case status >= http.StatusInternalServerError:
		return ServerError
	}
	return Unknown
}

var sqlStates = map[string]Class{
	"2200H": DatabaseLimit,      // sequence_generator_limit_exceeded
	"25006": DatabaseReadOnly,   // read_only_sql_transaction
	"25P03": DatabaseLimit,      // idle_in_transaction_session_timeout
	"25P04": DatabaseLimit,      // transaction_timeout
	"28000": Login,              // invalid_authorization_specification
	"28P01": Login,              // invalid_password
	"3D000": Schema,             // invalid_catalog_name
	"3F000": Schema,             // invalid_schema_name
	"42501": DatabasePrivilege,  // insufficient_privilege
	"42703": Schema,             // undefined_column
	"42883": Schema,             // undefined_function
	"42P01": Schema,             // undefined_table
	"42P10": Schema,             // invalid_column_reference, also of a missing unique index
	"53000": DatabaseLimit,      // insufficient_resources
	"53100": DatabaseFull,       // disk_full
	"53200": NoMemory,           // out_of_memory
	"53300": Connections,        // too_many_connections
	"53400": DatabaseLimit,      // configuration_limit_exceeded
	"55P03": Lock,               // lock_not_available
	"57014": StatementCancelled, // query_canceled
	"57P01": DatabaseStopping,   // admin_shutdown
	"57P02": DatabaseStopping,   // crash_shutdown
	"57P03": DatabaseStopping,   // cannot_connect_now
	"57P05": DatabaseLimit,      // idle_session_timeout
	"58030": DatabaseFiles,      // io_error
	"58P01": DatabaseFiles,      // undefined_file
	"XX001": DatabaseFiles,      // data_corrupted
	"XX002": DatabaseFiles,      // index_corrupted
}

type postgresError interface {
	error
	SQLState() string
}

func ofPostgres(err error) Class {
	if refusal, ok := errors.AsType[postgresError](err); ok {
		return sqlStates[refusal.SQLState()]
	}
	return Unknown
}

func ofNATS(err error) Class {
	switch {
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthExpired),
		errors.Is(err, nats.ErrAuthRevoked):
		return Login
	case errors.Is(err, nats.ErrPermissionViolation):
		return Privilege
	case errors.Is(err, nats.ErrMaxConnectionsExceeded), errors.Is(err, nats.ErrMaxAccountConnectionsExceeded):
		return Connections
	case errors.Is(err, nats.ErrMaxPayload), errors.Is(err, nats.ErrMaxSubscriptionsExceeded):
		return NATSLimit
	case errors.Is(err, nats.ErrTLS) && errtext.ClosedAfterHandshake(err):
		return TLSRefused
	case errors.Is(err, nats.ErrTLS) && endsBeforeHandshake(err):
		return NATSHangsUp
	case errors.Is(err, nats.ErrTimeout), errors.Is(err, nats.ErrStaleConnection):
		return Timeout
	}
	return Unknown
}

// endsBeforeHandshake also counts plain text, because NATS has announced TLS before, and so that text is its error.
func endsBeforeHandshake(err error) bool {
	return errors.Is(err, io.EOF) || ofErrno(err) == Reset || has[tls.RecordHeaderError](err)
}
