package textfile

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
)

// WithLine adds the line to an error of package json, if the text has more than one. It returns other errors unchanged.
func WithLine(text []byte, err error) error {
	var offset int64
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		offset = syntax.Offset
	} else if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		offset = mismatch.Offset
	}
	isOneLine := !bytes.Contains(bytes.TrimRight(text, "\r\n"), []byte("\n"))
	if offset == 0 || isOneLine {
		return err
	}
	return fmt.Errorf("line %d: %w", LineAt(text, offset-1), err)
}

// KeyPair reads a certificate and its key from PEM files.
func KeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := Read(certFile, Small)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := Read(keyFile, Small)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return pair, fmt.Errorf("%s and %s: %w", certFile, keyFile, err)
	}
	return pair, nil
}
