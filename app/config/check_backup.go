package config

import (
	"time"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/platform/blobstore"
)

// backup does not contact the destination, because a node must start while its backups are unavailable.
func (c *checker) backup() {
	settings := c.Smeshery.Backup
	if settings.Destination == "" && len(settings.Recipients) == 0 {
		return
	}
	if settings.Destination == "" {
		c.add("smeshery.backup-destination", "it is empty, so no backups are written for smeshery.backup-recipients")
	} else if _, err := blobstore.Open(settings.Destination); err != nil {
		c.add("smeshery.backup-destination", "%v", err)
	}
	if err := backup.Recipients(settings.Recipients).Check(); err != nil {
		c.add("smeshery.backup-recipients", "%v", err)
	}
	if settings.Interval < time.Second {
		c.add("smeshery.backup-interval", "%s, expected at least 1s", settings.Interval)
	}
}
