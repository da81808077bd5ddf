package serve

import (
	"cmp"
	"context"
	"crypto/subtle"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Token is the secret that clients of a listener send, as metadata "authorization: Bearer
// VALUE".
type Token struct {
	// File is read for each call, so that a new token needs no restart.
	File string
	// Missing is the error for clients without it; it states where to find the token.
	Missing string

	files TokenFiles
}

// tokenInterval is how often the token of an open stream is checked again.
const tokenInterval = time.Minute

// servicesWithoutToken has the services that need no token: they neither return information about the
// node nor change it.
var servicesWithoutToken = []string{
	"/grpc.health.v1.Health/", "/grpc.reflection.v1.ServerReflection/", "/grpc.reflection.v1alpha.ServerReflection/",
}

// requireToken rejects calls by their headers, before any of their messages is read.
func requireToken(o Options) tap.ServerInHandle {
	_, _ = o.Token.files.Read(o.Token.File) // the disk may hang before the first call; each call reports other errors
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		err := o.Token.check(call.FullMethodName, call.Header)
		if err == nil {
			return ctx, nil
		}
		// The method is an arbitrary text of the client, so it must not be a label.
		o.Metrics.calls.WithLabelValues(o.Name, "", codes.Unauthenticated.String()).Inc()
		return ctx, err
	}
}

// endWhenReplaced is the interceptor that keeps a stream from outliving its token.
func (t *Token) endWhenReplaced(
	server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler,
) error {
	header, _ := metadata.FromIncomingContext(stream.Context())
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()
	checks, ctx := actor.NewGroup(ctx)
	checks.Go(func() error {
		for actor.Sleep(ctx, tokenInterval) == nil {
			if err := t.check(info.FullMethod, header); err != nil {
				return err
			}
		}
		return nil
	})
	err := handler(server, &streamWithContext{stream, ctx})
	cancel()
	return cmp.Or(checks.Wait(), err)
}

type streamWithContext struct {
	grpc.ServerStream
	ctx context.Context //nolint:containedctx // as every stream has one
}

// Context implements grpc.ServerStream.
func (s *streamWithContext) Context() context.Context { return s.ctx }

// check returns the status Unauthenticated if a call needs the current token, and lacks it.
func (t *Token) check(method string, header metadata.MD) error {
	for _, service := range servicesWithoutToken {
		if strings.HasPrefix(method, service) {
			return nil
		}
	}
	token, err := t.files.Read(t.File)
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
