package bootstrap

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
)

// Servers are the bootstrap servers of a network, of which one is enough.
type Servers struct {
	urls []string
	// key has signed their documents; nil if they are not signed.
	key    ed25519.PublicKey
	client *http.Client
}

// NewServers returns the server of a URL, and its mirrors, which get its key. Without that URL there are none.
func NewServers(url string, mirrors []string, client *http.Client) (Servers, error) {
	key, err := bootstrap.KeyOf(url)
	if url == "" || err != nil {
		return Servers{}, err
	}
	s := Servers{urls: []string{url}, key: key, client: client}
	for _, mirror := range mirrors {
		s.urls = append(s.urls, bootstrap.WithKey(strings.TrimSuffix(mirror, "/"), key))
	}
	return s, nil
}

func (s *Servers) get(ctx context.Context, url string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, err
	}
	return s.client.Do(request)
}

// readSmall returns a document of at most stepBytes, which must exist.
func (s *Servers) readSmall(ctx context.Context, url string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTime)
	defer cancel()
	reply, err := s.get(ctx, url)
	if err != nil {
		return nil, err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: status %d", url, reply.StatusCode)
	}
	return io.ReadAll(io.LimitReader(reply.Body, stepBytes))
}
