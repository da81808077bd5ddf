package blobstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

const (
	amazon = "https://s3.amazonaws.com"
	// maxFiles bounds the memory for a server whose list never ends.
	maxFiles = 1_000_000
	attempts = 3
)

var errTooManyFiles = errors.New("the bucket lists too many files")

type bucket struct {
	endpoint             *url.URL
	region, name, prefix string
	role                 func(http.RoundTripper) credentials.Provider
}

// openBucket refuses credentials in the address, because logs and the status show it.
func openBucket(address string) (Store, error) {
	location, ok := parseURL(address)
	if !ok || location.Scheme != "s3" {
		return nil, ErrAddress
	}
	query := location.Query()
	for parameter := range query {
		if parameter != "endpoint" && parameter != "region" {
			return nil, fmt.Errorf("%w; got the parameter %q", ErrAddress, parameter)
		}
	}
	endpoint, ok := parseURL(cmp.Or(query.Get("endpoint"), amazon))
	isHTTP := ok && (endpoint.Scheme == "https" || endpoint.Scheme == "http")
	if !isHTTP || strings.Trim(endpoint.Path, "/") != "" {
		return nil, fmt.Errorf("%w; an endpoint is https://HOST:PORT", ErrAddress)
	}
	b := &bucket{endpoint: endpoint, region: query.Get("region"), name: location.Host, role: awsRole}
	if prefix := strings.Trim(location.Path, "/"); prefix != "" {
		b.prefix = prefix + "/"
	}
	return b, nil
}

func parseURL(text string) (_ *url.URL, ok bool) {
	parsed, err := url.Parse(text)
	return parsed, err == nil && parsed.Host != "" && parsed.User == nil
}

// client returns a client with the current credentials, which leaves no connection open.
func (b *bucket) client() (*minio.Client, error) {
	secure := b.endpoint.Scheme == "https"
	transport, err := minio.DefaultTransport(secure)
	if err != nil {
		return nil, err
	}
	transport.DisableKeepAlives = true
	keys, err := b.credentials(transport)
	if err != nil {
		return nil, err
	}
	return minio.New(b.endpoint.Host, &minio.Options{
		Creds: credentials.NewStaticV4(keys.AccessKeyID, keys.SecretAccessKey, keys.SessionToken), Region: b.region,
		Secure: secure, Transport: transport, MaxRetries: attempts,
	})
}

func (b *bucket) List(ctx context.Context) (names []string, _ error) {
	client, err := b.client()
	if err != nil {
		return nil, err
	}
	for object := range client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix}) {
		if object.Err != nil {
			return nil, object.Err
		}
		if len(names) == maxFiles {
			return nil, errTooManyFiles
		}
		names = append(names, strings.TrimPrefix(object.Key, b.prefix))
	}
	return names, ctx.Err() // the library ends a cancelled list as if it were complete
}

func (b *bucket) Read(ctx context.Context, name string, limit int64) ([]byte, error) {
	client, err := b.client()
	if err != nil {
		return nil, err
	}
	body, _, _, err := minio.Core{Client: client}.GetObject(ctx, b.name, b.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, err
	}
	return readAtMost(body, limit)
}

func (b *bucket) Write(ctx context.Context, name string, content []byte) error {
	client, err := b.client()
	if err != nil {
		return err
	}
	// Not every server implements chunked signatures, and a bucket with object locks requires the MD5.
	options := minio.PutObjectOptions{DisableMultipart: true, DisableContentSha256: true, SendContentMd5: true}
	_, err = client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(content), int64(len(content)), options)
	if refusal, ok := errors.AsType[minio.ErrorResponse](err); ok {
		return errclass.With(errclass.OfHTTP(refusal.StatusCode), err)
	}
	return err
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	client, err := b.client()
	if err != nil {
		return err
	}
	return client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})
}

func (*bucket) SharesFileSystem(context.Context, string) (bool, error) { return false, nil }
