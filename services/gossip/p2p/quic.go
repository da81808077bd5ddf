package p2p

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/pnet"
	"github.com/libp2p/go-libp2p/core/transport"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/quicreuse"
	"github.com/multiformats/go-multiaddr"

	"github.com/smeshery/smeshery/internal/platform/actor"
	spacemesh "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// Limits of the cookie exchange (spec 08 §2.5).
const (
	cookieAttempts = 3
	cookieTimeout  = 5 * time.Second // of an attempt
	cookiePause    = time.Second     // between attempts of the dialler
	// maxExchanges limits inbound connections whose network is not known yet.
	maxExchanges = 256
)

// quicOptions are QUIC, which separates networks with a cookie: its handshake has no
// prologue.
func (c *Config) quicOptions(log *slog.Logger) libp2p.Option {
	cookie := []byte(c.prologue())
	if c.Network.Genesis.Time.Equal(spacemesh.Mainnet().Genesis.Time) {
		return libp2p.Transport(quic.NewTransport) // mainnet has no cookie
	}
	return libp2p.Transport(func(
		key crypto.PrivKey, m *quicreuse.ConnManager, psk pnet.PSK, gater connmgr.ConnectionGater,
		limits network.ResourceManager,
	) (transport.Transport, error) {
		t, err := quic.NewTransport(key, m, psk, gater, limits)
		return &cookieTransport{t, cookie, log}, err
	})
}

// cookieTransport gives only connections to peers of the same network.
type cookieTransport struct {
	transport.Transport
	cookie []byte
	log    *slog.Logger
}

// Dial implements transport.Transport.
func (t *cookieTransport) Dial(
	ctx context.Context, address multiaddr.Multiaddr, p libpeer.ID,
) (transport.CapableConn, error) {
	c, err := t.Transport.Dial(ctx, address, p)
	if err != nil {
		return nil, err
	}
	if punched, dialled, _ := network.GetSimultaneousConnect(ctx); punched && !dialled {
		err = t.exchangeAsListener(c) // both hosts dial to punch a hole, but one of them accepts the connection
	} else {
		err = t.exchangeAsDialler(ctx, c)
	}
	if err != nil {
		_ = c.Close()
		return nil, err
	}
	return c, nil
}

// exchangeAsDialler exchanges cookies as the dialler, on a stream of its own for each attempt.
func (t *cookieTransport) exchangeAsDialler(ctx context.Context, c transport.CapableConn) (err error) {
	for range cookieAttempts {
		var s network.MuxedStream
		if s, err = c.OpenStream(ctx); err == nil {
			err = t.exchange(s, sendCookieFirst)
		}
		if err == nil || !peer.Retryable(err) {
			return err
		}
		if actor.Sleep(ctx, cookiePause) != nil {
			return ctx.Err()
		}
	}
	return err
}

// exchangeAsListener exchanges cookies as the listener.
func (t *cookieTransport) exchangeAsListener(c transport.CapableConn) (err error) {
	late := time.AfterFunc(cookieAttempts*(cookieTimeout+cookiePause), func() { _ = c.Close() })
	defer late.Stop()
	for range cookieAttempts {
		var s network.MuxedStream
		if s, err = c.AcceptStream(); err != nil {
			return err
		}
		if err = t.exchange(s, readCookieFirst); err == nil || !peer.Retryable(err) {
			return err
		}
	}
	return err
}

// The dialler sends its cookie first, and the listener reads first.
const sendCookieFirst, readCookieFirst = true, false

// exchange sends and receives one cookie; the listener answers even another network's.
func (t *cookieTransport) exchange(s network.MuxedStream, sendFirst bool) error {
	defer func() { _ = s.Close() }()
	if err := s.SetDeadline(time.Now().Add(cookieTimeout)); err != nil {
		return err
	}
	send := func() error {
		_, err := s.Write(peer.AppendCookie(nil, t.cookie))
		return err
	}
	if sendFirst {
		if err := send(); err != nil {
			return err
		}
	}
	cookie, err := peer.ReadCookie(s)
	if err != nil {
		return err
	}
	if !sendFirst {
		if err := send(); err != nil {
			return err
		}
	}
	return peer.CheckCookie(t.cookie, cookie)
}

// Listen implements transport.Transport.
func (t *cookieTransport) Listen(address multiaddr.Multiaddr) (transport.Listener, error) {
	inner, err := t.Transport.Listen(address)
	if err != nil {
		return nil, err
	}
	l := &cookieListener{
		Listener: inner, transport: t, accepted: make(chan transport.CapableConn), ended: make(chan struct{}),
	}
	l.accepting.Spawn(func() {
		defer close(l.ended)
		l.err = actor.Safely(l.run)
	})
	return l, nil
}

// cookieListener exchanges cookies with all peers at once, so that a silent one delays
// no other.
type cookieListener struct {
	transport.Listener
	transport *cookieTransport
	accepted  chan transport.CapableConn
	ended     chan struct{}
	err       error // after ended is closed
	accepting actor.Group
}

// run accepts connections, and checks the cookie of each in its own goroutine. Above maxExchanges it closes them.
func (l *cookieListener) run() error {
	exchanges := make(chan struct{}, maxExchanges)
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return err
		}
		select {
		case exchanges <- struct{}{}:
			l.accepting.Spawn(func() {
				defer func() { <-exchanges }()
				if err := actor.Safely(func() error { l.check(c); return nil }); err != nil {
					l.transport.log.Error("cookie exchange failed", "err", err)
					_ = c.Close() // like a handler of a request, a panic ends only this exchange
				}
			})
		default:
			_ = c.Close()
		}
	}
}

// check accepts the connection, or closes it.
func (l *cookieListener) check(c transport.CapableConn) {
	err := l.transport.exchangeAsListener(c)
	if err == nil {
		select {
		case l.accepted <- c:
			return
		case <-l.ended:
		}
	}
	if errors.Is(err, peer.ErrCookieDiffers) {
		// Closing now would discard the cookie from which the peer learns why.
		late := time.AfterFunc(cookieTimeout, func() { _ = c.Close() })
		defer late.Stop()
		_, _ = c.AcceptStream()
	}
	_ = c.Close()
}

// Accept implements transport.Listener.
func (l *cookieListener) Accept() (transport.CapableConn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.ended:
		return nil, l.err
	}
}
