package config

import (
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
)

// noDisks is the list of disks of a post-worker that has none.
const noDisks = "none"

// Disks returns the disks of this process's post-worker: the disks of --disk, and --post-dir.
func (s *Settings) Disks() []settings.Disk {
	disks := s.listedDisks()
	dir := s.Smeshing.Opts.DataDir
	usesPostDir := dir != "" && !s.HasNoDisks()
	isListed := slices.ContainsFunc(disks, func(d settings.Disk) bool { return d.Path == dir })
	if !usesPostDir || isListed {
		return disks
	}
	return append(disks, settings.Disk{Path: dir, Create: true})
}

// DataRoots returns the directories below which this process's post-worker finds PoST data.
func (s *Settings) DataRoots() (roots []string) {
	for _, d := range s.Disks() {
		roots = append(roots, d.Path)
	}
	if s.Smeshery.DiskRoot != "" {
		roots = append(roots, filepath.Clean(s.Smeshery.DiskRoot))
	}
	return roots
}

func (s *Settings) listedDisks() (disks []settings.Disk) {
	for _, text := range s.Smeshery.Disks {
		name, path, named := strings.Cut(text, "=")
		if !named || filepath.IsAbs(text) {
			name = ""
			path = text
		}
		if text != noDisks {
			disks = append(disks, settings.Disk{Name: name, Path: filepath.Clean(path)})
		}
	}
	return disks
}

// disks checks only the texts: a disk that fails or hangs must not prevent a start.
func (c *checker) disks() {
	const setting = "smeshery.disks"
	if c.HasNoDisks() && len(c.Smeshery.Disks) > 1 {
		c.add(setting, "%s is listed alongside disks", noDisks)
	}
	if n := len(c.Disks()); n > contract.MaxDisks {
		c.add(setting, "%d disks, expected at most %d; start another post-worker", n, contract.MaxDisks)
	}
	c.storage()
	c.windowsPaths()
	seen := make(map[string]bool)
	for _, d := range c.listedDisks() {
		switch {
		case !filepath.IsAbs(d.Path):
			c.add(setting, "%q is not an absolute path", d.Path)
		case d.Name != "" && !contract.ValidDiskName(d.Name):
			c.add(setting, "name %q, expected letters, digits, dots, - and _", d.Name)
		case seen[d.Path]:
			c.add(setting, "%s is listed twice", d.Path)
		case d.Name != "" && seen[d.Name]:
			c.add(setting, "two disks have the name %s", d.Name)
		}
		seen[d.Path] = true
		seen[d.Name] = true
	}
}

func (c *checker) storage() {
	if root := c.Smeshery.DiskRoot; root != "" && !filepath.IsAbs(root) {
		c.add("smeshery.disk-root", "%q is not an absolute path", root)
	}
	c.dialable("smeshery.copy-addresses", c.Smeshery.CopyAddresses)
	c.dialable("smeshery.worker-addresses", c.Smeshery.WorkerAddresses)
}

func (c *checker) dialable(path string, addresses []string) {
	for _, address := range addresses {
		if host, port, _ := net.SplitHostPort(address); host == "" || port == "" {
			c.add(path, "%q, expected HOST:PORT", address)
		}
	}
}

// HasNoDisks reports whether the post-worker of this process only solves proofs of work.
func (s *Settings) HasNoDisks() bool { return slices.Contains(s.Smeshery.Disks, noDisks) }
