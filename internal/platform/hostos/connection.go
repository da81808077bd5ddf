package hostos

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
)

// ConnectionOwner returns the user of this machine who has opened a TCP connection. Only Linux reports that.
func ConnectionOwner(from, to netip.AddrPort) (uid int, known bool) {
	const (
		established = "01" // the kernel lists closed connections under root
		uidColumn   = 7
	)
	path := "/proc/self/net/tcp6"
	if from.Addr().Unmap().Is4() {
		path = "/proc/self/net/tcp"
	}
	table, _ := os.ReadFile(path) // without it, the owner is unknown
	connection := fmt.Sprintf(" %s %s %s ", kernelAddress(from), kernelAddress(to), established)
	for line := range strings.Lines(string(table)) {
		if !strings.Contains(line, connection) {
			continue
		}
		if columns := strings.Fields(line); len(columns) > uidColumn {
			uid, err := strconv.Atoi(columns[uidColumn])
			return uid, err == nil
		}
	}
	return 0, false
}

// kernelAddress formats an address as the kernel's tables do.
func kernelAddress(a netip.AddrPort) string {
	var ip []byte
	for word := range slices.Chunk(a.Addr().Unmap().AsSlice(), 4) {
		ip = fmt.Appendf(ip, "%08X", binary.NativeEndian.Uint32(word))
	}
	return fmt.Sprintf("%s:%04X", ip, a.Port())
}
