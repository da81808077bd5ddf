package dialer

import (
	"cmp"
	"crypto/x509"
	"os"
	"path/filepath"
	"runtime"
)

// Where the distributions of Linux store their CAs. Package x509 reads the same places, but only once in a process.
var (
	bundleFiles = []string{
		"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
		"/etc/ssl/cert.pem",
	}
	caDirectories = "/etc/ssl/certs:/etc/pki/tls/certs"
)

// bundle identifies a version of the file with the system's CAs. The zero value leaves the CAs to package x509.
type bundle struct {
	path           string
	size, modified int64
}

// systemBundle returns the zero value on macOS and Windows, where the system verifies each certificate itself.
func systemBundle() bundle {
	if runtime.GOOS != "linux" {
		return bundle{}
	}
	paths := bundleFiles
	if path := os.Getenv("SSL_CERT_FILE"); path != "" {
		paths = []string{path}
	}
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			return bundle{path: path, size: info.Size(), modified: info.ModTime().UnixNano()}
		}
	}
	return bundle{}
}

// readRoots returns the CAs of the bundle and of the system's directories; nil for the zero value.
func (b bundle) readRoots() *x509.CertPool {
	if b.path == "" {
		return nil
	}
	paths := []string{b.path}
	for _, dir := range filepath.SplitList(cmp.Or(os.Getenv("SSL_CERT_DIR"), caDirectories)) {
		entries, _ := os.ReadDir(dir) // each system has only some of the directories
		for _, entry := range entries {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	roots := x509.NewCertPool()
	for _, path := range paths {
		content, _ := os.ReadFile(path) // a connection that needs a missing CA reports that
		roots.AppendCertsFromPEM(content)
	}
	return roots
}
