package config

import (
	"net"
	"strings"
)

// The default address of a standalone network's local PoET. It is the only value of
// main.poet-servers that does not name an external PoET.
const (
	localPoetListener = "127.0.0.1:10010"
	localPoet         = "http://" + localPoetListener
)

// completeLocalPoet starts a PoET in a standalone network, unless main.poet-servers names others.
func (c *Config) completeLocalPoet() {
	if len(c.Main.PoetServers) == 0 && !c.set["main.poet-servers"] {
		c.Main.PoetServers = Poets{{Address: localPoet}}
	}
	// Identities need to know the port before the listener is open.
	listen := c.Smeshery.PoET.Listen
	hasFixedPort := listen != "" && !strings.HasSuffix(listen, ":0")
	if hasFixedPort {
		return
	}
	c.Smeshery.PoET.Listen = ""
	for _, p := range c.Main.PoetServers {
		if strings.TrimSuffix(p.Address, "/") == localPoet {
			c.Smeshery.PoET.Listen = localPoetListener
		}
	}
}

// PoetURLs returns the URLs of the PoETs to register with.
func (c *Config) PoetURLs() (urls []string) {
	listen := c.Smeshery.PoET.Listen
	local := c.Main.Standalone && listen != ""
	if local {
		if host, port, err := net.SplitHostPort(listen); err == nil {
			if ip := net.ParseIP(host); host == "" || ip.IsUnspecified() {
				host = "127.0.0.1"
			}
			urls = append(urls, "http://"+net.JoinHostPort(host, port))
		}
	}
	for _, p := range c.Main.PoetServers {
		if address := strings.TrimSuffix(p.Address, "/"); !local || address != localPoet {
			urls = append(urls, p.Address)
		}
	}
	return urls
}

// certifier checks the certifier that the local PoET advertises.
func (c *checker) certifier() {
	url := c.Smeshery.PoET.CertifierURL
	if url != "" && !isHTTPURL(url) {
		c.add("smeshery.poet-certifier-url", "%q, expected a URL such as https://certifier.example", url)
	}
	if url != "" && c.Smeshery.PoET.CertifierKeyFile == "" {
		c.add("smeshery.poet-certifier-key-file", "missing, expected a file with the certifier's public key")
	}
}
