package config

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
)

// TLS returns the certificate files of the listener with TLS.
func (c *Config) TLS() mtls.Files {
	return mtls.Files{CA: c.API.TLSCACert, Cert: c.API.TLSCert, Key: c.API.TLSKey}
}

// IgnoreMissingFile returns err, or nil if it is about a missing file and AllowMissingFiles is set.
func (c *Config) IgnoreMissingFile(err error) error {
	if c.AllowMissingFiles && errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// tls checks the files of the listener with TLS.
func (c *checker) tls() {
	if c.API.TLSListener == "" {
		return
	}
	complete := true
	for path, text := range map[string]string{
		"api.grpc-tls-ca-cert": c.API.TLSCACert, "api.grpc-tls-cert": c.API.TLSCert, "api.grpc-tls-key": c.API.TLSKey,
	} {
		if text == "" {
			complete = false
			c.add(path, "missing: --grpc-tls-listener requires it")
		}
	}
	if !complete {
		return
	}
	switch _, err := c.TLS().Load(); {
	case c.IgnoreMissingFile(err) == nil:
	case errors.Is(err, mtls.ErrCA):
		c.add("api.grpc-tls-ca-cert", "%v", err)
	default:
		c.add("api.grpc-tls-cert", "%v", err)
	}
}

// natsFiles checks the files for connections to NATS with TLS.
func (c *checker) natsFiles() {
	if path := c.Smeshery.NATSTLSCACert; path != "" {
		if _, err := mtls.CertPool(path); c.IgnoreMissingFile(err) != nil {
			c.add("smeshery.nats-tls-ca-cert", "%v", err)
		}
	}
	cert := c.Smeshery.NATSTLSCert
	key := c.Smeshery.NATSTLSKey
	switch {
	case cert == "" && key == "":
	case cert == "":
		c.add("smeshery.nats-tls-cert", "missing: --nats-tls-key requires it")
	case key == "":
		c.add("smeshery.nats-tls-key", "missing: --nats-tls-cert requires it")
	default:
		if _, err := textfile.KeyPair(cert, key); c.IgnoreMissingFile(err) != nil {
			c.add("smeshery.nats-tls-cert", "%v", err)
		}
	}
}

func (c *checker) gpuWorkers() {
	const setting = "smeshery.gpu-workers"
	names := c.Smeshery.GPUWorkers
	if len(names) > contract.MaxGPUWorkers {
		c.add(setting, "%d hosts, expected at most %d", len(names), contract.MaxGPUWorkers)
	}
	for _, name := range names {
		if _, err := gpuworker.WithPort(name); err != nil {
			c.add(setting, "%v", err)
		}
	}
	lacksListener := c.Runs(contract.ActivationService) && c.Smeshery.WorkerListener == ""
	if lacksListener && len(names) > 0 {
		c.add("smeshery.worker-listener", "missing: --gpu-workers requires it, because GPU workers join there")
	}
}

// operators checks the authentication of the private API. The gateway checks the rest of
// its settings.
func (c *checker) operators() {
	const ca = "smeshery.private-api-ca-cert"
	sharesCA := c.Smeshery.PrivateAuth == "mtls" && c.Smeshery.PrivateCA == ""
	if sharesCA && c.API.TLSListener != "" {
		c.add(ca, "missing: clients of --grpc-tls-listener, such as post-services, could use the private API with "+
			"their certificates")
	}
	if path := c.Smeshery.PrivateCA; path != "" {
		if _, err := os.Stat(path); c.IgnoreMissingFile(err) != nil {
			c.add(ca, "%v", err)
		}
	}
}

// logFile checks that the log file has a directory, and is none itself.
func (c *checker) logFile() {
	path := c.Smeshery.LogFile
	switch {
	case path == "":
	case !c.AllowMissingFiles && !isDir(filepath.Dir(path)):
		c.add("smeshery.log-file", "directory %s does not exist", filepath.Dir(path))
	case isDir(path):
		c.add("smeshery.log-file", "%s is a directory", path)
	}
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// proving checks how the proofs of work are solved.
func (c *checker) proving() {
	if mode := c.Smeshing.ProvingOpts.RandomXMode; mode != "fast" && mode != "light" {
		c.add("smeshing.smeshing-proving-opts.smeshing-opts-proving-randomx-mode", "%q, expected fast or light", mode)
	}
	if text := c.Smeshery.RemoteK2Pow; text != "" && text != settings.ClusterPow {
		if at, err := url.Parse(text); err != nil || at.Host == "" {
			c.add("smeshery.remote-k2pow", "%q, expected an address such as http://10.0.0.5:3000, or %s",
				text, settings.ClusterPow)
		}
	}
}

// dataDir checks a data directory that was named. It need not exist yet. Directories of PoST data are left to the
// post-worker, because a disk that fails or hangs must not prevent a start.
func (c *checker) dataDir() {
	const path = "main.data-folder"
	if !c.set[path] {
		return
	}
	info, err := os.Stat(c.Main.DataFolder)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		c.add(path, "%v", err)
	case !info.IsDir():
		c.add(path, "%s is not a directory", c.Main.DataFolder)
	}
}
