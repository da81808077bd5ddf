package postgres

import (
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
)

// Config describes a private server.
type Config struct {
	// Dir is the directory of the server; it is created if it does not exist.
	Dir string
	// BinDir has postgres and initdb; by default they are searched for.
	BinDir string
	// Database is created if it does not exist; default "smeshery".
	Database string
	// Settings override parameters of the server.
	Settings map[string]string
	// WhileLocked is a file: the server runs as long as a process locks it (flock), instead of
	// as long as this process. The caller must hold a shared lock before Start; Stop does not
	// stop the server. Requires flock(1) and sh. For test binaries that share a server.
	WhileLocked string
	// Log is optional.
	Log *slog.Logger
}

// superuser is the name of the database superuser.
const superuser = "smeshery"

// ErrInUse is returned if another process uses the directory.
var ErrInUse = errors.New("the data directory is in use by another smeshery process")

func (c Config) withDefaults() (Config, error) {
	if c.Dir == "" {
		return c, errors.New("postgres: config: Dir is required")
	}
	dir, err := filepath.Abs(c.Dir)
	if err != nil {
		return c, err
	}
	c.Dir = dir
	if c.Database == "" {
		c.Database = superuser
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	return c, nil
}

// Memory is the bytes that a server with the defaults needs: shared_buffers, which fill as the database grows, and the
// processes for a node's connections, of which 31 had 156 MiB in a standalone network.
const Memory = (256 + 256) << 20

// defaults are for a machine that also runs the node.
var defaults = map[string]string{
	"listen_addresses":        "",
	"unix_socket_permissions": "0700",
	"max_connections":         "200",
	"shared_buffers":          "256MB",
	"work_mem":                "16MB",
	"maintenance_work_mem":    "128MB",
	"max_wal_size":            "4GB",
	"checkpoint_timeout":      "30min", // each checkpoint has the pages of ATXs' indexes written to the WAL again
	"synchronous_commit":      "on",
	"jit":                     "off", // statements are short
	"random_page_cost":        "1.1",
	"log_timezone":            "UTC",
	"timezone":                "UTC",
	"port":                    "5432", // it is part of the socket's name

	// systemd-logind deletes the other kinds when the user logs out, and all new connections then fail.
	"dynamic_shared_memory_type": "mmap",

	// Where a cgroup forbids the huge pages of the machine, Linux grants them, and kills the server when it uses one.
	"huge_pages": "off",
}

// arguments returns the arguments of the server program, in a stable order.
func arguments(dataDir, socketDir string, settings map[string]string) []string {
	all := maps.Clone(defaults)
	maps.Copy(all, settings)
	all["unix_socket_directories"] = socketDir
	args := []string{"-D", dataDir}
	for _, k := range slices.Sorted(maps.Keys(all)) {
		args = append(args, "-c", k+"="+all[k])
	}
	return args
}
