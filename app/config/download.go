package config

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

const (
	downloadTimeout = 20 * time.Second
	maxFile         = configfile.MaxSize
)

var (
	errPlainHTTP    = errors.New("expected https, because a file fetched over http could be modified in transit")
	errRedirects    = errors.New("too many redirects")
	errEmptyNetwork = errors.New("--network is empty")
	errTwoNetworks  = errors.New("--network and the --config URL both specify a network; omit one of them")
)

func isURL(path string) bool {
	return strings.HasPrefix(path, "https://") || strings.HasPrefix(path, "http://")
}

// readFiles reads the files whose content the input lacks. dataDirIsFlag reports that --data-dir was given.
func (c *Config) readFiles(dataDirIsFlag bool) (err error) {
	in := &c.in
	if isURL(in.Path) {
		if in.Network != "" && in.Network != in.Path {
			return errTwoNetworks
		}
		in.Network = in.Path
	}
	switch {
	case in.NetworkFile != nil, in.Network == "":
	case isURL(in.Network):
		in.NetworkFile, err = c.readURL(dataDirIsFlag)
	default:
		in.NetworkFile, err = readBounded(in.Network)
	}
	if err != nil {
		return fmt.Errorf("opening the network config: %w", err)
	}
	needsNone := in.Path == "" && (in.Optional || in.Network != "")
	if in.File != nil || needsNone || isURL(in.Path) {
		return nil
	}
	if in.File, err = readBounded(in.Path); err != nil {
		return fmt.Errorf("opening config file: %w", err)
	}
	return nil
}

func readBounded(path string) ([]byte, error) { return textfile.Read(path, maxFile) }

// networkError adds to an error in the network's file where that was read from.
func (c *Config) networkError(err error) error {
	if c.networkCopy != "" {
		return fmt.Errorf("--network %w\nThe node reads its copy %s; correct it, or delete it for a new download",
			err, c.networkCopy)
	}
	return fmt.Errorf("--network %w", err)
}

// readURL returns the network's file at a URL. It prefers the copy that SaveDownload has left in the data
// directory, so that a server can neither stop nor change a node later (docs/design/services.md).
func (c *Config) readURL(dataDirIsFlag bool) ([]byte, error) {
	dirs := c.in.Place.defaultDirs() // the file's preset selects one of them
	for _, entry := range c.in.Environ {
		if dir, ok := strings.CutPrefix(entry, setting("main.data-folder").Variable()+"="); ok && dir != "" {
			dirs = []string{dir}
		}
	}
	if dataDirIsFlag {
		dirs = []string{c.Main.DataFolder}
	}
	for _, dir := range dirs {
		if raw, err := readBounded(c.copyIn(dir)); !errors.Is(err, fs.ErrNotExist) {
			c.networkCopy = c.copyIn(dir)
			return raw, err
		}
	}
	return c.in.download()
}

func (c *Config) copyIn(dir string) string {
	return filepath.Join(dir, fmt.Sprintf("config-%.8x", sha256.Sum256([]byte(c.in.Network))))
}

// SaveDownload stores the file of a URL in the data directory, and returns its path; empty if there is no URL.
func (c *Config) SaveDownload() (string, error) {
	if !isURL(c.in.Network) {
		return "", nil
	}
	path := c.copyIn(c.Main.DataFolder)
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	if err := os.MkdirAll(c.Main.DataFolder, 0o711); err != nil {
		return "", err
	}
	return path, atomicfile.Replace(path, c.in.NetworkFile, 0o600)
}

func (in *Input) download() ([]byte, error) {
	request, err := http.NewRequestWithContext(context.Background(), http.MethodGet, in.Network, http.NoBody)
	if err != nil {
		return nil, err
	}
	if err := checkRequest(request, nil); err != nil {
		return nil, err
	}
	client := http.Client{Transport: in.transport, Timeout: downloadTimeout, CheckRedirect: checkRequest}
	defer client.CloseIdleConnections()
	reply, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s returned status %d", request.URL.Redacted(), reply.StatusCode)
	}
	return textfile.ReadFrom(reply.Body, request.URL.Redacted(), maxFile)
}

func checkRequest(r *http.Request, before []*http.Request) error {
	switch {
	case r.URL.Scheme != "https":
		return errPlainHTTP
	case len(before) > 10:
		return errRedirects
	}
	return nil
}
