package config

import (
	"crypto/tls"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// TLS returns the certificate files of the listener with TLS.
func (c *Config) TLS() mtls.Files {
	return mtls.Files{CA: c.API.TLSCACert, Cert: c.API.TLSCert, Key: c.API.TLSKey}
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
	case errors.Is(err, mtls.ErrCA):
		c.add("api.grpc-tls-ca-cert", "%v", err)
	case err != nil:
		c.add("api.grpc-tls-cert", "%v", err)
	}
}

// natsFiles checks the files for connections to NATS with TLS.
func (c *checker) natsFiles() {
	if path := c.Smeshery.NATSTLSCACert; path != "" {
		if _, err := mtls.CertPool(path); err != nil {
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
		if _, err := tls.LoadX509KeyPair(cert, key); err != nil {
			c.add("smeshery.nats-tls-cert", "%v", err)
		}
	}
}

// gpuWorkers leaves the files to the post-worker: the other services of a cluster do not have them.
func (c *checker) gpuWorkers() {
	if len(c.Smeshery.GPUWorkers) > 0 && c.Smeshery.GPUCerts == "" {
		c.add("smeshery.gpu-certs", "missing: --gpu-workers requires it; smeshery gpu-worker certs creates it")
	}
}

// operators checks the authentication of the private API. The gateway checks the rest of
// its settings.
func (c *checker) operators() {
	const ca = "smeshery.private-api-ca-cert"
	if c.Smeshery.PrivateAuth == "mtls" && c.Smeshery.PrivateCA == "" && c.API.TLSListener != "" {
		c.add(ca, "missing: clients of --grpc-tls-listener, such as post-services, could use the private API with "+
			"their certificates")
	}
	if path := c.Smeshery.PrivateCA; path != "" {
		if _, err := os.Stat(path); err != nil {
			c.add(ca, "%v", err)
		}
	}
}

// paths checks the files and directories that a start creates.
func (c *checker) paths() {
	if path := c.Smeshery.LogFile; path != "" {
		if st, err := os.Stat(filepath.Dir(path)); err != nil || !st.IsDir() {
			c.add("smeshery.log-file", "directory %s does not exist", filepath.Dir(path))
		} else if st, err := os.Stat(path); err == nil && st.IsDir() {
			c.add("smeshery.log-file", "%s is a directory", path)
		}
	}
	c.disks()
	if mode := c.Smeshing.ProvingOpts.RandomXMode; mode != "fast" && mode != "light" {
		c.add("smeshing.smeshing-proving-opts.smeshing-opts-proving-randomx-mode", "%q, expected fast or light", mode)
	}
	if text := c.Smeshery.RemoteK2Pow; text != "" && text != settings.ClusterPow {
		if at, err := url.Parse(text); err != nil || at.Host == "" {
			c.add("smeshery.remote-k2pow", "%q, expected an address such as http://10.0.0.5:3000, or %s",
				text, settings.ClusterPow)
		}
	}
	// Directories of PoST data are left to the post-worker: a disk that fails or hangs must not prevent a start.
	if path, dir := "main.data-folder", c.Main.DataFolder; c.set[path] {
		if st, err := os.Stat(dir); err == nil && !st.IsDir() {
			c.add(path, "%s is not a directory", dir)
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			c.add(path, "%v", err)
		}
	}
}
