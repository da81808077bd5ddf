package hostos

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"unicode"
)

// Drive is a hard disk or an SSD. What the system does not tell is empty.
type Drive struct {
	// Name is the kernel's, such as sda. ByPath is its name in /dev/disk/by-path.
	Name, Model, Serial, ByPath string
	// Attachment differs for each drive that was ever attached to any machine. The kernel reuses names.
	Attachment string
}

// Drives returns the hardware behind a name that Device has returned. A device that is no block device has none.
func Drives(device string) []Drive { return kernel("/").drives(device) }

func (k kernel) drives(device string) (drives []Drive) {
	for name := range strings.SplitSeq(device, "+") {
		dir := k.path("sys/block", name)
		if _, err := os.Stat(dir); name == "" || err != nil {
			continue
		}
		drives = append(drives, Drive{
			Name: name, Model: attribute(dir, "device/model"), Serial: serialOf(dir), ByPath: k.byPath(name),
			Attachment: attachmentOf(dir),
		})
	}
	return drives
}

// DeviceState returns a text that changes when a drive behind a name of Device vanishes, goes offline or is replaced.
// It sends no command to the drives.
func DeviceState(device string) string { return kernel("/").deviceState(device) }

func (k kernel) deviceState(device string) string {
	var state []string
	for name := range strings.SplitSeq(device, "+") {
		for _, file := range []string{"diskseq", "size", "device/state"} {
			state = append(state, attribute(k.path("sys/block", name), file))
		}
	}
	return strings.Join(state, " ")
}

// serialOf looks where NVMe, virtio and SCSI have the serial number. SATA disks appear as SCSI.
func serialOf(dir string) string {
	const vpdHeader = 4
	page, _ := os.ReadFile(filepath.Join(dir, "device/vpd_pg80")) // most devices lack some of these files
	ofSCSI := printable(string(page[min(len(page), vpdHeader):]))
	return cmp.Or(attribute(dir, "device/serial"), attribute(dir, "serial"), ofSCSI)
}

func attachmentOf(dir string) string {
	sequenceNumber := attribute(dir, "diskseq") // since Linux 5.15
	if sequenceNumber == "" {
		return ""
	}
	return shortHash(Machine() + sequenceNumber)
}

func attribute(dir, name string) string {
	raw, _ := os.ReadFile(filepath.Join(dir, name)) // a missing attribute is unknown
	return printable(string(raw))
}

func printable(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) })
}

// byPath returns the first link of udev that leads to a drive.
func (k kernel) byPath(name string) string {
	dir := k.path("dev/disk/by-path")
	links, _ := os.ReadDir(dir) // a container has none
	for _, link := range links {
		if target, err := os.Readlink(filepath.Join(dir, link.Name())); err == nil && filepath.Base(target) == name {
			return link.Name()
		}
	}
	return ""
}
