package node

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/post/randomx"
)

// ErrMemory is returned if the process would be killed for its memory even in the smallest network.
var ErrMemory = errors.New("the memory limit is too low")

// The bytes that a process needs in the smallest network, with the garbage between two collections.
const (
	processMemory = 32 << 20
	serviceMemory = 16 << 20
)

// neededMemory returns the bytes that the process and its children need at least, and a text that says for what.
func (c *Config) neededMemory() (total int64, reasons string) {
	var parts []string
	add := func(bytes int64, user string) {
		total += bytes
		parts = append(parts, fmt.Sprintf("%d MiB for %s", bytes>>20, user))
	}
	own := int64(processMemory)
	for _, service := range Services() {
		if c.runsAny(service) {
			own += serviceMemory
		}
	}
	add(own, "its services")
	if c.needsPow() {
		add(randomx.LightMemory, "RandomX")
	}
	if c.startsPostgres() {
		add(postgres.Memory, "its own Postgres")
	}
	return total, strings.Join(parts, ", ")
}

// checkMemory only warns about the memory of the machine, because other programs may free theirs.
func (m *machineCheck) checkMemory() error {
	needed, reasons := m.cfg.neededMemory()
	root := os.DirFS("/")
	if allowed := hostos.AllowedMemory(root); allowed < needed {
		return fmt.Errorf("%w: it leaves %d MiB, but the process needs at least %d MiB (%s); raise the memory limit "+
			"of its container or its systemd unit, or ulimit -v", ErrMemory, allowed>>20, needed>>20, reasons)
	}
	if available := hostos.AvailableMemory(root, m.cfg.pow().LargePages); available < needed {
		m.warnf("the machine has %d MiB of memory available, but the process needs at least %d MiB (%s), so it may "+
			"be killed; add memory, or stop other programs", available>>20, needed>>20, reasons)
	}
	return nil
}
