package postworker

import (
	"context"
	"errors"
	"os/exec"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

const healthInterval = time.Hour

// driveHealth has the results of smartctl. The zero value has none.
type driveHealth struct {
	// failing has a bool for each drive that has answered. Its keys are hostos.Drive, so a new drive starts afresh.
	failing sync.Map
}

// describe returns drives for an announcement.
func (h *driveHealth) describe(drives []hostos.Drive) (described []contract.Drive) {
	for _, drive := range drives[:min(len(drives), contract.MaxDrives)] {
		failing, _ := h.failing.Load(drive)
		described = append(described, contract.Drive{
			Name: truncate(drive.Name, contract.MaxDriveText), ByPath: truncate(drive.ByPath, contract.MaxDriveText),
			Model: truncate(drive.Model, contract.MaxDriveText), Serial: truncate(drive.Serial, contract.MaxDriveText),
			Failing: failing == true, Attachment: drive.Attachment,
		})
	}
	return described
}

// watchHealth asks smartctl about the drives of a disk until ctx ends, if that program is installed.
func (s *Service) watchHealth(ctx context.Context, d *disk) {
	select {
	case <-d.firstAnnounced:
	case <-ctx.Done():
	}
	warned := false
	for ; ctx.Err() == nil; _ = actor.Sleep(ctx, healthInterval) {
		d.mu.Lock()
		device := d.lastScan.status.Device
		d.mu.Unlock()
		for _, drive := range hostos.Drives(device) {
			failing, err := diskwatch.IsFailing(ctx, drive.Name)
			if err == nil {
				s.noteHealth(d, drive, failing)
			} else if !warned && !errors.Is(err, exec.ErrNotFound) && ctx.Err() == nil {
				warned = true
				s.deps.Log.Info("health of the drive is unknown; smartctl needs root", "drive", drive.Name, "err", err)
			}
		}
	}
}

func (s *Service) noteHealth(d *disk, drive hostos.Drive, failing bool) {
	s.health.failing.Store(drive, failing)
	if failing {
		s.deps.Log.Error("drive fails its SMART health check", "dir", d.Path,
			"drive", drive.Name, "serial", drive.Serial)
		d.requestScan()
	}
}
