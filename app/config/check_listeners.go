package config

import (
	"context"
	"net"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/wire"
)

// services are the API services that a listener may serve.
var services = []string{
	"smeshery", "smeshery_status", "global", "mesh", "transaction", "node", "activation", "admin", "smesher", "debug",
	"post", "postInfo",
	"activation_v2alpha1", "reward_v2alpha1", "network_v2alpha1", "node_v2alpha1", "layer_v2alpha1",
	"transaction_v2alpha1", "account_v2alpha1",
	"malfeasance_v2alpha1", "activation_stream_v2alpha1", "reward_stream_v2alpha1",
	"layer_stream_v2alpha1", "transaction_stream_v2alpha1",
	"malfeasance_stream_v2alpha1", "activation_v2beta1", "reward_v2beta1", "network_v2beta1", "node_v2beta1",
	"layer_v2beta1", "transaction_v2beta1",
	"account_v2beta1", "malfeasance_v2beta1", "activation_stream_v2beta1",
	"reward_stream_v2beta1", "layer_stream_v2beta1",
	"transaction_stream_v2beta1", "malfeasance_stream_v2beta1",
}

// maxPowDifficulty takes a CPU core some minutes per registration.
const maxPowDifficulty = 32

// minServeBandwidth gives each of 100 peers a piece of its response before the peer's timeout.
const minServeBandwidth = 100_000

func (c *checker) listeners() {
	s := &c.Smeshery
	for path, text := range map[string]string{
		"api.grpc-public-listener":  c.API.PublicListener,
		"api.grpc-private-listener": c.API.PrivateListener, "api.grpc-post-listener": c.API.PostListener,
		"api.grpc-tls-listener": c.API.TLSListener, "api.grpc-json-listener": c.API.JSONListener,
		"smeshery.poet-listener": s.PoET.Listen, "smeshery.poet-config-listener": s.PoET.ListenConfig,
		"smeshery.poet-rpc-listener": s.PoET.ListenRPC, "smeshery.metrics-listener": s.MetricsListener,
		"smeshery.console-listener": s.Console.Listener, "smeshery.bootstrap-listener": s.BootstrapListener,
		"smeshery.worker-listener": s.WorkerListener, "smeshery.copy-listener": s.CopyListener,
		"main.pprof-listener": c.Main.PprofListener,
	} {
		if text != "" && !listenable(text) {
			c.add(path, "%q, expected an address such as 127.0.0.1:9092", text)
		}
	}
	if _, err := connlimit.ParseProxies(s.Limits.TrustedProxies); err != nil {
		c.add("smeshery.trusted-proxies", "%v", err)
	}
}

// limits checks the numbers that bound what clients and peers may use, and how much history is kept.
func (c *checker) limits() {
	s := &c.Smeshery
	if d := c.Smeshery.Limits.Request; d <= 0 {
		c.add("smeshery.request-timeout", "%s, expected more than 0", d)
	}
	if bits := c.Smeshery.PoET.PowDifficulty; bits > maxPowDifficulty {
		c.add("smeshery.poet-pow-difficulty", "%d bits, which cannot be solved in time; expected %d or less",
			bits, maxPowDifficulty)
	}
	for name, n := range map[string]int{
		"connections": s.Limits.Connections, "connections-per-address": s.Limits.PerAddress,
		"api-request-bytes":  s.PublicReceiveSize,
		"api-requests-bytes": int(s.Budget.Requests), "api-answers-bytes": int(s.Budget.Answers),
		"api-cores": s.Budget.Cores, "api-streams": int(s.Budget.Streams), "api-stream-ids": int(s.Budget.IDs),
	} {
		if n <= 0 {
			c.add("smeshery."+name, "%d, expected 1 or more", n)
		}
	}
	if s.RetainEpochs == 1 {
		c.add("smeshery.retain-epochs", "1, expected 2 or more, or 0 to retain all epochs")
	}
	if n := s.ServeBandwidth; n != 0 && n < minServeBandwidth {
		c.add("smeshery.serve-bandwidth", "%d bytes per second, expected %d or more, or 0 for no limit", n,
			minServeBandwidth)
	}
	if n := c.Smeshery.PoET.MaxMembers; n == 0 || n > wire.MaxActiveSet {
		c.add("smeshery.poet-max-members", "%d, expected 1 to %d, the maximum that nodes accept", n,
			wire.MaxActiveSet)
	}
	if n := c.Smeshery.PoET.Registrations; n < 0 {
		c.add("smeshery.poet-registrations", "%d, expected 1 or more, or 0 for no limit", n)
	}
}

// apiServices checks that each listener has only known services, and none of them twice.
func (c *checker) apiServices() {
	for _, l := range []struct {
		name, path string
		services   []string
	}{
		{"public", "api.publicservices", c.API.PublicServices},
		{"private", "api.privateservices", c.API.PrivateServices},
		{"post", "api.postservices", c.API.PostServices},
		{"tls", "api.grpc-tls-services", c.API.TLSServices},
	} {
		for i, name := range l.services {
			if !slices.Contains(services, name) {
				c.add(l.path, "unknown service %s", name)
			}
			if slices.Contains(l.services[:i], name) {
				c.add(l.path, "can't start more than one %s on %s grpc endpoint", name, l.name)
			}
		}
	}
}

// listenable reports whether text is an address with a port, by number or name.
func listenable(text string) bool {
	_, port, err := net.SplitHostPort(text)
	if err != nil || port == "" {
		return false
	}
	_, err = net.DefaultResolver.LookupPort(context.Background(), "tcp", port)
	return err == nil
}
