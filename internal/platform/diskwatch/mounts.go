package diskwatch

import (
	"os"
	"strings"
)

// unescape decodes a path of /proc/self/mountinfo.
var unescape = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// mountsOf returns the ids of the mounts on the way to an absolute path, without using any of them. It is empty on
// systems other than Linux.
func mountsOf(path string) string {
	const id, mountPoint = 0, 4
	table, _ := os.ReadFile("/proc/self/mountinfo")
	var ids []string
	for line := range strings.Lines(string(table)) {
		if f := strings.Fields(line); len(f) > mountPoint && within(path, unescape.Replace(f[mountPoint])) {
			ids = append(ids, f[id])
		}
	}
	return strings.Join(ids, " ")
}
