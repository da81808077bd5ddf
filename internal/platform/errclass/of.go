package errclass

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/errtext"
)

// Of returns the class of an error. A timeout comes last, because a call that is retried until its deadline also has
// the error of its last attempt.
func Of(err error) Class {
	return cmp.Or(declared(err), ofPostgres(err), ofNATS(err), ofTLS(err), ofDial(err), ofFile(err), ofErrno(err),
		ofTimeout(err))
}

// Classified is an error that declares its class.
type Classified interface {
	error
	ErrorClass() Class
}

// New returns an error with a class: a sentinel, or an error that another process has sent.
func New(class Class, text string) error { return With(class, errors.New(text)) }

// With gives an error a class that its type does not tell.
func With(class Class, err error) error { return &classified{error: err, class: class} }

type classified struct {
	error
	class Class
}

func (e *classified) Unwrap() error { return e.error }

// ErrorClass implements Classified.
func (e *classified) ErrorClass() Class { return e.class }

func declared(err error) Class {
	if own, ok := errors.AsType[Classified](err); ok {
		return own.ErrorClass()
	}
	return Unknown
}

func has[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

func ofTLS(err error) Class {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case isInvalid && invalid.Reason == x509.Expired:
		return CertificateExpired
	case isInvalid, has[x509.UnknownAuthorityError](err):
		return CertificateUntrusted
	case has[x509.HostnameError](err):
		return CertificateName
	case has[tls.RecordHeaderError](err):
		return NotTLS
	case errtext.TLSAlert(err):
		return TLSRefused
	}
	return Unknown
}

// ofDial knows the errors that mean something else for a new connection than for a file.
func ofDial(err error) Class {
	if has[*net.DNSError](err) {
		return DNS
	}
	failed, ok := errors.AsType[*net.OpError](err)
	switch {
	case !ok || failed.Op != "dial":
		return Unknown
	case errors.Is(failed, syscall.ENOENT): // a server removes its socket when it stops
		return Refused
	case failed.Net != "unix" && errors.Is(failed, os.ErrPermission): // a local firewall or route forbids it
		return Unreachable
	case failed.Net != "unix" && failed.Timeout(): // the kernel accepts connections even for a frozen process
		return Unreachable
	}
	return Unknown
}

// errCorrupted is Linux's EUCLEAN, with which ext4 and XFS report damage in their own structures.
const errCorrupted = syscall.Errno(117)

var fileErrnos = map[syscall.Errno]Class{
	errCorrupted:     IO,
	syscall.ESTALE:   DeadMount,
	syscall.ENOTCONN: DeadMount, // the daemon of FUSE has ended
	syscall.ENODEV:   DeadMount,
}

// ofFile knows the errors that have a clear meaning only for a file.
func ofFile(err error) Class {
	failed, ok := errors.AsType[*os.PathError](err)
	if !ok {
		return Unknown
	}
	errno, _ := errors.AsType[syscall.Errno](failed)
	return fileErrnos[errno]
}

var errnos = map[syscall.Errno]Class{
	syscall.EACCES:        Permission,
	syscall.EPERM:         NotPermitted,
	syscall.EROFS:         ReadOnly,
	syscall.ENOSPC:        NoSpace,
	syscall.EDQUOT:        NoSpace,
	syscall.EIO:           IO,
	syscall.EBADMSG:       IO, // a checksum of the file system is wrong
	syscall.ENOENT:        NotFound,
	syscall.ENOTDIR:       WrongFileType,
	syscall.EISDIR:        WrongFileType,
	syscall.ELOOP:         WrongFileType,
	syscall.EMFILE:        OpenFiles,
	syscall.ENFILE:        OpenFiles,
	syscall.EFBIG:         FileSize,
	syscall.ENOMEM:        NoMemory,
	syscall.ECONNREFUSED:  Refused,
	syscall.EHOSTUNREACH:  Unreachable,
	syscall.EHOSTDOWN:     Unreachable,
	syscall.ENETUNREACH:   Unreachable,
	syscall.ENETDOWN:      Unreachable,
	syscall.ECONNRESET:    Reset,
	syscall.EPIPE:         Reset,
	syscall.EADDRNOTAVAIL: NoLocalAddress,
	syscall.EADDRINUSE:    AddressInUse,
	syscall.ETIMEDOUT:     Timeout,
}

func ofErrno(err error) Class {
	errno, _ := errors.AsType[syscall.Errno](err)
	return errnos[errno]
}

func ofTimeout(err error) Class {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded) {
		return Timeout
	}
	return Unknown
}
