package serve

import (
	"context"
	"crypto/subtle"
	"fmt"
	"os"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

// Token is the secret that clients of a listener send, as metadata "authorization: Bearer
// VALUE".
type Token struct {
	// File is read for each call, so that a new token needs no restart.
	File string
	// Missing is the error for clients without it; it states where to find the token.
	Missing string
}

// MinToken is the least length of a token, so that it cannot be guessed.
const MinToken = 32

// ReadToken returns the token in a file. After an error, callers accept no token: a failed attempt to replace a leaked
// token must not leave it valid.
func ReadToken(file string) (string, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(raw))
	if len(token) < MinToken {
		return "", fmt.Errorf("%s must have at least %d characters; generate them with openssl rand -hex 32",
			file, MinToken)
	}
	return token, nil
}

// servicesWithoutToken has the services that need no token: they neither return information about the
// node nor change it.
var servicesWithoutToken = []string{
	"/grpc.health.v1.Health/", "/grpc.reflection.v1.ServerReflection/", "/grpc.reflection.v1alpha.ServerReflection/",
}

// requireToken rejects calls by their headers, before any of their messages is read.
func requireToken(o Options) tap.ServerInHandle {
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		for _, service := range servicesWithoutToken {
			if strings.HasPrefix(call.FullMethodName, service) {
				return ctx, nil
			}
		}
		err := o.Token.check(call.Header)
		if err == nil {
			return ctx, nil
		}
		// The method is an arbitrary text of the client, so it must not be a label.
		o.Metrics.calls.WithLabelValues(o.Name, "", codes.Unauthenticated.String()).Inc()
		return ctx, err
	}
}

// check returns the status Unauthenticated unless a call has the current token.
func (t *Token) check(header metadata.MD) error {
	token, err := ReadToken(t.File)
	if err != nil {
		return status.Errorf(codes.Unauthenticated, "the node has no usable token: %v", err)
	}
	if !hasBearer(header, token) {
		return status.Error(codes.Unauthenticated, t.Missing)
	}
	return nil
}

func hasBearer(header metadata.MD, token string) bool {
	sent := header.Get("authorization")
	if len(sent) != 1 {
		return false
	}
	scheme, value, _ := strings.Cut(sent[0], " ")
	return strings.EqualFold(scheme, "bearer") && subtle.ConstantTimeCompare([]byte(value), []byte(token)) == 1
}
