package blobstore

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/stretchr/testify/require"
)

// fakeRole replaces the metadata service.
type fakeRole struct {
	credentials.Static
	err error
}

func (r *fakeRole) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return r.Value, r.err
}

func workingRole() *fakeRole {
	role := new(fakeRole)
	role.Value = credentials.Value{AccessKeyID: "role", SecretAccessKey: "secret", SessionToken: "token"}
	return role
}

// withOnlyRole returns a bucket in an environment without keys, and the path of the missing credentials file.
func withOnlyRole(t *testing.T, endpoint string, role *fakeRole) (_ *bucket, file string) {
	for _, variable := range []string{"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_PROFILE"} {
		t.Setenv(variable, "")
	}
	file = filepath.Join(t.TempDir(), "credentials")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", file)
	b := open(t, "s3://backups?region=here&endpoint="+endpoint).(*bucket)
	b.role = func(http.RoundTripper) credentials.Provider { return role }
	return b, file
}

func TestCredentials_OfARoleAreOnlyForAWS(t *testing.T) {
	for _, endpoint := range []string{
		"", "https://s3.amazonaws.com/", "https://s3.eu-central-1.amazonaws.com", "https://s3-us-west-2.amazonaws.com",
		"https://S3.us-east-1.amazonaws.com:443", "https://s3.dualstack.ap-south-1.amazonaws.com",
		"https://s3-fips.us-gov-west-1.amazonaws.com", "https://s3.cn-north-1.amazonaws.com.cn",
		"https://bucket.vpce-1a2b3c4d-5e6f.s3.us-east-1.vpce.amazonaws.com",
	} {
		b, _ := withOnlyRole(t, endpoint, workingRole())
		found, err := b.credentials(nil)
		require.NoError(t, err, endpoint)
		require.Equal(t, "token", found.SessionToken)
	}
	for _, endpoint := range []string{
		"http://s3.amazonaws.com", "https://s3.amazonaws.com:8443", "https://s3.amazonaws.com.example",
		"https://s3.us-east-1-amazonaws.com", "https://s3.example", "https://s3-1234.us-east-1.elb.amazonaws.com",
		"https://ec2-192-0-2-1.compute-1.amazonaws.com", "https://s3.execute-api.us-east-1.amazonaws.com",
		"https://bucket.vpce-1a2b.vpce-svc-3c4d.us-east-1.vpce.amazonaws.com",
	} {
		b, _ := withOnlyRole(t, endpoint, workingRole())
		_, err := b.credentials(nil)
		require.ErrorIs(t, err, ErrNoCredentials, endpoint)
	}
}

func TestCredentials_NameWhyEachSourceHasNone(t *testing.T) {
	b, file := withOnlyRole(t, "", &fakeRole{err: errors.New("the trust policy refuses")})
	_, err := b.credentials(nil)
	require.ErrorIs(t, err, ErrNoCredentials)
	require.ErrorContains(t, err, file)
	require.ErrorContains(t, err, "the trust policy refuses")

	for _, content := range []string{"[default]\nhidden\n", "[default]\naws_access_key_id=hidden\n", "[other]\n"} {
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		_, err = b.credentials(nil)
		require.ErrorContains(t, err, errNoKeysInFile.Error())
		require.NotContains(t, err.Error(), "hidden")
	}
}

func TestBucket_SendsNoAnonymousRequest(t *testing.T) {
	tokens := make(chan string, 10)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		tokens <- r.Header.Get("X-Amz-Security-Token")
	}))
	defer server.Close()
	b, _ := withOnlyRole(t, server.URL, workingRole())
	_, err := b.List(t.Context())
	require.ErrorIs(t, err, ErrNoCredentials)
	_, err = b.Read(t.Context(), "a", 1)
	require.ErrorIs(t, err, ErrNoCredentials)
	require.ErrorIs(t, b.Write(t.Context(), "a", nil), ErrNoCredentials)
	require.ErrorIs(t, b.Delete(t.Context(), "a"), ErrNoCredentials)
	require.Empty(t, tokens)

	setKeys(t)
	t.Setenv("AWS_SESSION_TOKEN", "session")
	require.NoError(t, b.Write(t.Context(), "a", []byte("x")))
	require.Equal(t, "session", <-tokens)
}

func setKeys(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
}
