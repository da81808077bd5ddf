package mtls

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

var errPacketsLost = errclass.New(errclass.PacketsLost, "TCP connects, but TLS handshake packets are lost")

// Handshake tells a network that loses the handshake from a process that does not reply to it: the kernel acknowledges
// packets even for a frozen process. After an error, the caller must close the connection.
func Handshake(ctx context.Context, conn *tls.Conn) error {
	// With ctx, package tls would close the socket, which has the evidence.
	disarm := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	err := conn.HandshakeContext(context.WithoutCancel(ctx))
	if isInTime := disarm(); !isInTime {
		err = fmt.Errorf("TCP connects, but the TLS handshake gets no reply: %w", ctx.Err())
	}
	hasNoReason := errclass.Of(err).Origin() == errclass.OfNetwork || errors.Is(err, io.EOF)
	if hasNoReason && hostos.HasLostPackets(conn.NetConn()) {
		return errPacketsLost
	}
	return err
}
