package webhook

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

const (
	requestTimeout = 10 * time.Second
	// maxURL bounds the URL, and maxReply what is read of a response, in bytes.
	maxURL, maxReply = 4096, 16 << 10
)

// receiver is a URL in a file.
type receiver struct {
	// setting names it in errors.
	setting string
	// file is empty if there is no such receiver.
	file string
}

// url reads the receiver's URL from its file. No error quotes the file's content.
func (r receiver) url() (*url.URL, error) {
	if strings.Contains(r.file, "://") {
		return nil, fmt.Errorf("%s is a URL; expected a file with the URL, because the URL is a secret", r.setting)
	}
	text, err := textfile.Read(r.file, textfile.Small)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.setting, err)
	}
	u, err := url.Parse(strings.TrimSpace(string(text)))
	isWebURL := err == nil && u.Hostname() != "" && slices.Contains([]string{"http", "https"}, u.Scheme)
	if !isWebURL || len(text) > maxURL {
		return nil, fmt.Errorf("%s: expected one http or https URL in %s", r.setting, r.file)
	}
	return u, nil
}

// post returns nil if the receiver has accepted the body.
func (r receiver) post(ctx context.Context, transport http.RoundTripper, body []byte) error {
	u, err := r.url()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), bytes.NewReader(body))
	if err != nil {
		return r.withoutURL(err, u)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "smeshery")
	// After most redirects the request would be a GET, and the message would be lost unnoticed.
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := (&http.Client{Transport: transport, CheckRedirect: stay}).Do(request)
	if err != nil {
		return r.withoutURL(err, u)
	}
	defer response.Body.Close()
	_, _ = io.CopyN(io.Discard, response.Body, maxReply) // it is in no error, because it may quote the URL
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("the URL in %s returned HTTP status %d", r.setting, response.StatusCode)
	}
	return nil
}

// withoutURL also removes the host, in which some services have their secret.
func (r receiver) withoutURL(err error, u *url.URL) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err
	}
	text := strings.ReplaceAll(err.Error(), u.Hostname(), "HOST")
	text, _, _ = strings.Cut(text, `"`) // what a server has sent instead of HTTP is quoted, and may be the request
	return fmt.Errorf("the request to the URL in %s failed: %.300s", r.setting, strings.TrimSpace(text))
}
