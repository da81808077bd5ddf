package smesheryv1

import (
	"cmp"
	"slices"
	"strings"
)

// Text returns what a person needs to find a drive: its model, its serial number and its bay.
func (d *Drive) Text() string {
	known := slices.DeleteFunc([]string{d.Model, d.Serial, d.ByPath}, func(text string) bool { return text == "" })
	return cmp.Or(strings.Join(known, " "), d.Name)
}

// DrivesText returns the Text of each drive of a disk; empty if it has none.
func (d *Disk) DrivesText() string {
	var texts []string
	for _, drive := range d.Drives {
		texts = append(texts, drive.Text())
	}
	return strings.Join(texts, "; ")
}

// DrainedText describes a disk whose drain is complete. It must not make anyone pull the successor of that disk.
func (d *Disk) DrainedText() string {
	if d.Replaced {
		return "replaced: nothing left to do"
	}
	return "drained: safe to remove"
}
