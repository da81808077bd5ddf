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

// PoetListener is the address at which the local PoET listens; empty if there is none. A
// standalone network has one unless main.poet-servers names others.
func (c *Config) PoetListener() string {
	listen := c.Smeshery.PoetListener
	// Identities need to know the port before the listener is open.
	if !c.Main.Standalone || listen != "" && !strings.HasSuffix(listen, ":0") {
		return listen
	}
	for _, p := range c.Main.PoetServers {
		if strings.TrimSuffix(p.Address, "/") == localPoet {
			return localPoetListener
		}
	}
	return ""
}

// PoetURLs returns the URLs of the PoETs to register with.
func (c *Config) PoetURLs() (urls []string) {
	listen := c.PoetListener()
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
