package apigateway

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
)

// How clients of the private listener authenticate.
const (
	// AuthToken requires a secret, which a file of the node contains. It is sent
	// unencrypted, so the listener must have a loopback address.
	AuthToken = "token"
	// AuthMTLS requires a certificate of the operators' CA.
	AuthMTLS = "mtls"
	// AuthNone requires nothing, as in go-spacemesh.
	AuthNone = "none"
)

// NeedsToken reports whether TokenFile is required.
func (c *Config) NeedsToken() bool {
	return c.PrivateListener != "" && len(c.PrivateServices) > 0 && c.PrivateAuth == AuthToken
}

// validatePrivate returns all problems that would give others access to the operator's
// services.
func (c *Config) validatePrivate() (errs []error) {
	switch c.PrivateAuth {
	case AuthNone:
		return nil
	case AuthToken, AuthMTLS:
	default:
		return []error{fmt.Errorf("private-api-auth is token, mtls or none, not %q", c.PrivateAuth)}
	}
	if c.NeedsToken() && !isLoopback(c.PrivateListener) {
		errs = append(errs, fmt.Errorf("grpc-private-listener: a token would be sent to %s in plain text; "+
			"use a loopback address such as 127.0.0.1:9093, --private-api-auth=mtls with certificates, "+
			"or --private-api-auth=none where the network keeps others out",
			c.PrivateListener))
	}
	usesMTLS := c.PrivateListener != "" && c.PrivateAuth == AuthMTLS
	hasTLSFiles := c.TLSCert != "" && c.TLSKey != "" && cmp.Or(c.PrivateCA, c.TLSCACert) != ""
	if usesMTLS && !hasTLSFiles {
		errs = append(errs,
			errors.New("private-api-auth=mtls needs grpc-tls-cert, grpc-tls-key and private-api-ca-cert"))
	}
	for _, name := range c.PublicServices {
		if isOperatorService(name) {
			errs = append(errs, fmt.Errorf("publicservices: anyone could use %q, which is meant for the operator; "+
				"serve it only on the private listener, or open it to everyone with --private-api-auth=none", name))
		}
	}
	return errs
}

// isOperatorService reports whether a service changes the node or shows its internals. The
// private streams do neither; they are private because of their cost.
func isOperatorService(name string) bool {
	return slices.Contains([]string{"admin", "smesher", "debug", ownAPI}, name)
}

// isLoopback reports whether an address is reachable only from this machine.
func isLoopback(address string) bool {
	a, err := net.ResolveTCPAddr("tcp", address)
	return err == nil && a.IP.IsLoopback()
}
