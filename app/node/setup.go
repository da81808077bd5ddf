package node

import (
	"os"
	"strconv"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// setup returns how the node is run, so that the advice for its problems can fit.
func (c *Config) setup() problems.Setup {
	return problems.Setup{Manager: findManager(), PrivateDatabase: c.DatabaseURL == "", OneProcess: c.NATS.URL == ""}
}

func findManager() problems.Manager {
	switch {
	case os.Getenv("KUBERNETES_SERVICE_HOST") != "":
		return problems.Kubernetes
	case os.Getenv("SYSTEMD_EXEC_PID") == strconv.Itoa(os.Getpid()): // a terminal that systemd has started passes it on
		return problems.Systemd
	case isInContainer():
		return problems.Container
	default:
		return ""
	}
}

// isInContainer looks for the files with which Docker and Podman mark their containers.
func isInContainer() bool {
	for _, marker := range []string{"/.dockerenv", "/run/.containerenv"} {
		if _, err := os.Stat(marker); err == nil {
			return true
		}
	}
	return false
}
