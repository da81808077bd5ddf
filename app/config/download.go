package config

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

const downloadTimeout = 20 * time.Second

var (
	errPlainHTTP = errors.New("expected https, because anyone on the way could change a file that comes over http")
	errRedirects = errors.New("too many redirects")
	errLocal     = errors.New("a downloaded file may only describe a network")
)

func isURL(path string) bool {
	return strings.HasPrefix(path, "https://") || strings.HasPrefix(path, "http://")
}

// readFile reads the file, unless the input has its content. dirFlag reports that --data-dir was given.
func (c *Config) readFile(dataDirIsFlag bool) (err error) {
	switch {
	case c.in.File != nil, c.in.Path == "" && c.in.Optional:
	case isURL(c.in.Path):
		c.in.File, err = c.readURL(dataDirIsFlag)
	default:
		c.in.File, err = os.ReadFile(c.in.Path)
	}
	if err != nil {
		return fmt.Errorf("opening config file: %w", err)
	}
	return nil
}

// readURL returns the configuration file at a URL. It prefers the copy that SaveDownload has left in the data
// directory, so that a server can neither stop nor change a node later (ADR 0078).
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
		if raw, err := os.ReadFile(c.copyIn(dir)); !errors.Is(err, fs.ErrNotExist) {
			return raw, err
		}
	}
	raw, err := c.in.download()
	if err == nil {
		err = checkPublic(Input{Path: c.in.Path, File: raw})
	}
	return raw, err
}

func (c *Config) copyIn(dir string) string {
	return filepath.Join(dir, fmt.Sprintf("config-%.8x", sha256.Sum256([]byte(c.in.Path))))
}

// SaveDownload stores the file of a URL in the data directory, and returns its path; empty if there is no URL.
func (c *Config) SaveDownload() (string, error) {
	if !isURL(c.in.Path) {
		return "", nil
	}
	path := c.copyIn(c.Main.DataFolder)
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	if err := os.MkdirAll(c.Main.DataFolder, 0o711); err != nil {
		return "", err
	}
	return path, atomicfile.Replace(path, c.in.File, 0o600)
}

func (in *Input) download() ([]byte, error) {
	request, err := http.NewRequestWithContext(context.Background(), http.MethodGet, in.Path, http.NoBody)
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
	return io.ReadAll(io.LimitReader(reply.Body, maxFile+1)) // parse refuses that size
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

// checkPublic refuses a file that sets something of a single node, such as its coinbase, a path or a listener.
func checkPublic(in Input) error {
	c, _, err := read(in, table(), Presets())
	if err != nil {
		return err
	}
	for _, l := range c.leaves() {
		isLocal := hasEffect(l) && !public(setting(l.path))
		isGiven := c.set[l.path] || c.differsFromDefault(l)
		if isLocal && isGiven {
			return fmt.Errorf("%w, but this one sets %s; download it, read it, and give its path", errLocal, l.path)
		}
	}
	return nil
}
