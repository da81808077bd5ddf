package blobstore

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

const credentialsTimeout = 10 * time.Second

// ErrNoCredentials means that no request was sent, because no source has credentials for the bucket.
var ErrNoCredentials = errors.New("no credentials for S3")

const awsRegion = `[a-z]{2}(-[a-z]+)+-\d+`

// awsHost matches the global, regional and VPC endpoints of S3. Other names below amazonaws.com, such as those of load
// balancers, lead to the servers of AWS's customers. The pattern of package s3utils also accepts foreign domains.
var awsHost = regexp.MustCompile(`^(s3(-fips|-accelerate|-external-1)?(\.dualstack)?([.-]` + awsRegion + `)?|` +
	`(bucket|accesspoint)\.vpce-[a-z0-9-]+\.s3(-fips)?\.` + awsRegion + `\.vpce)\.amazonaws\.com(\.cn)?(:443)?$`)

// isAWS reports whether an endpoint may see the token of a role, which is valid for all that the role may do.
func isAWS(endpoint *url.URL) bool {
	return endpoint.Scheme == "https" && awsHost.MatchString(strings.ToLower(endpoint.Host))
}

// awsRole returns the provider for the role of the pod or the machine.
func awsRole(transport http.RoundTripper) credentials.Provider {
	return &credentials.IAM{Client: &http.Client{Transport: transport, Timeout: credentialsTimeout}}
}

// credentials returns those of the environment, of the shared file or of the role. The library's own chain would drop
// the errors of these sources, and continue anonymously.
func (b *bucket) credentials(transport http.RoundTripper) (credentials.Value, error) {
	if found, err := retrieve(&credentials.EnvAWS{}); err == nil {
		return found, nil
	}
	found, fileErr := retrieve(&credentials.FileAWSCredentials{})
	if fileErr == nil {
		return found, nil
	}
	if _, isUnreadable := errors.AsType[*fs.PathError](fileErr); !isUnreadable {
		fileErr = errNoKeysInFile // the parser's error quotes the file, which has secrets
	}
	roleErr := errForeignEndpoint
	if isAWS(b.endpoint) {
		if found, roleErr = retrieve(b.role(transport)); roleErr == nil {
			return found, nil
		}
	}
	// The causes are only text, so that the advice is not about one of them.
	return found, fmt.Errorf("%w: AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY is not set; credentials file: %s; "+
		"AWS role: %s", ErrNoCredentials, fileErr.Error(), roleErr.Error())
}

var (
	errNoKeys          = errors.New("it has no access key")
	errNoKeysInFile    = errors.New("it is malformed, or has no access key for the profile")
	errForeignEndpoint = errors.New("it is used only for the https endpoints of AWS")
)

func retrieve(from credentials.Provider) (credentials.Value, error) {
	found, err := from.RetrieveWithCredContext(nil)
	isIncomplete := found.AccessKeyID == "" || found.SecretAccessKey == ""
	if err == nil && isIncomplete {
		err = errNoKeys
	}
	return found, err
}
