package serve

import (
	"context"
	"crypto/subtle"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

// Token is the secret that clients of a listener send, as metadata "authorization: Bearer
// VALUE".
type Token struct {
	Value string
	// Missing is the error for clients without it; it states where to find the token.
	Missing string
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
		if o.Token.sentBy(call.Header) {
			return ctx, nil
		}
		// The method is an arbitrary text of the client, so it must not be a label.
		o.Metrics.calls.WithLabelValues(o.Name, "", codes.Unauthenticated.String()).Inc()
		return ctx, status.Error(codes.Unauthenticated, o.Token.Missing)
	}
}

func (t *Token) sentBy(header metadata.MD) bool {
	sent := header.Get("authorization")
	if len(sent) != 1 {
		return false
	}
	scheme, value, _ := strings.Cut(sent[0], " ")
	return strings.EqualFold(scheme, "bearer") && subtle.ConstantTimeCompare([]byte(value), []byte(t.Value)) == 1
}
