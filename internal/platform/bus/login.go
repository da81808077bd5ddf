package bus

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"sync/atomic"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// dial connects to the server. Each reconnect reads the files of the credentials and of TLS again.
func (cfg Config) dial(options ...nats.Option) (*nats.Conn, error) {
	if cfg.Server != nil {
		key := withKey(cfg.Server.keys[cfg.Service])
		options = append(options, key, nats.InProcessServer(cfg.Server.ns), nats.Timeout(embeddedLogin))
		return nats.Connect(cfg.URL, options...)
	}
	dialer := &redialer{credentials: cfg.readCredentials}
	options = append(options, dialer.credentials, nats.SetCustomDialer(dialer))
	// The metrics report when these certificates expire.
	mtls.Files{CA: cfg.RootCAs, Cert: cfg.CertFile}.Watch()
	if cfg.RootCAs != "" || cfg.CertFile != "" {
		options = append(options, cfg.tlsFiles())
	}
	client, err := connectVerified(cfg.URL, options...)
	dialer.client.Store(client)
	return client, err
}

func (cfg Config) tlsFiles() nats.Option {
	var pair nats.TLSCertHandler
	var roots nats.RootCAsHandler
	if cfg.CertFile != "" {
		pair = func() (tls.Certificate, error) { return textfile.KeyPair(cfg.CertFile, cfg.KeyFile) }
	}
	if cfg.RootCAs != "" {
		roots = func() (*x509.CertPool, error) { return mtls.CertPool(cfg.RootCAs) }
	}
	return nats.ClientTLSConfig(pair, roots)
}

// readCredentials is a nats.Option.
func (cfg Config) readCredentials(options *nats.Options) error {
	if cfg.Credentials == "" {
		return nil
	}
	if st, err := os.Stat(cfg.Credentials); err == nil && !st.IsDir() {
		text, err := textfile.Read(cfg.Credentials, textfile.Small)
		if err != nil {
			return fmt.Errorf("nats credentials: %w", err)
		}
		return nats.UserCredentialBytes(text)(options)
	}
	pair, err := readKey(keyFile(cfg.Credentials, cfg.Service))
	if err != nil {
		return err
	}
	return withKey(pair)(options)
}

func withKey(pair nkeys.KeyPair) nats.Option {
	return func(options *nats.Options) error {
		public, err := pair.PublicKey()
		if err != nil {
			return err
		}
		return nats.Nkey(public, pair.Sign)(options)
	}
}

// redialer opens the sockets of one client, and gives it the current credentials for each of them.
//
// The client has no callback for its public key, and a new client would restart the service, which costs a layer. So
// Dial changes the client's options. That is no race: the client calls Dial with the lock under which it reads them.
type redialer struct {
	credentials nats.Option
	// client is nil during the first connect.
	client atomic.Pointer[nats.Conn]
	socket net.Conn
}

// Dial implements nats.CustomDialer.
func (d *redialer) Dial(network, address string) (_ net.Conn, err error) {
	if d.socket != nil {
		_ = d.socket.Close() // the client leaves the socket of a refused login to the garbage collector
	}
	if client := d.client.Load(); client != nil {
		if err := d.credentials(&client.Opts); err != nil {
			return nil, err
		}
	}
	dialer := net.Dialer{Timeout: nats.DefaultTimeout}
	d.socket, err = dialer.Dial(network, address)
	return d.socket, err
}
