package hostos

import (
	"io/fs"
	"math"
	"path"
	"strconv"
	"strings"
)

// unlimited stands for a limit that is absent. It does not overflow as a number of KiB.
const unlimited = math.MaxInt64 >> 11

// AvailableMemory returns the bytes that the machine has and the process is allowed; without
// information, any number.
func AvailableMemory(root fs.FS, largePages bool) int64 {
	const meminfo = "proc/meminfo"
	have := numberAfter(root, meminfo, "MemAvailable:", unlimited) << 10
	if largePages {
		pages := numberAfter(root, meminfo, "HugePages_Free:", 0)
		have += pages * numberAfter(root, meminfo, "Hugepagesize:", 0) << 10
	}
	return min(have, AllowedMemory(root))
}

// AllowedMemory returns the bytes that the limits of the process leave to it.
func AllowedMemory(root fs.FS) int64 {
	return max(0, min(leftByCgroupV1(root), leftByCgroupV2(root), leftByRlimits(root)))
}

func leftByCgroupV1(root fs.FS) int64 {
	const top = "sys/fs/cgroup/memory"
	stat := path.Join(top, memoryCgroupV1(root), "memory.stat")
	if _, err := fs.Stat(root, stat); err != nil {
		stat = path.Join(top, "memory.stat") // a container sees its own group at the top
	}
	limit := numberAfter(root, stat, "hierarchical_memory_limit ", unlimited)
	return limit - numberAfter(root, stat, "total_rss ", 0)
}

// memoryCgroupV1 returns the path of the process's group, or "".
func memoryCgroupV1(root fs.FS) string {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // only Linux has the file
	_, rest, _ := strings.Cut(string(groups), ":memory:")
	group, _, _ := strings.Cut(rest, "\n")
	return group
}

func leftByCgroupV2(root fs.FS) int64 {
	left := int64(unlimited)
	for _, dir := range cgroupsV2(root) {
		stat := dir + "/memory.stat"
		used := numberAfter(root, stat, "anon ", 0) + numberAfter(root, stat, "shmem ", 0) // Postgres has shmem
		left = min(left, numberAfter(root, dir+"/memory.max", "", unlimited)-used)
	}
	return left
}

// cgroupsV2 returns the directory of the process's group, and the directories above it.
func cgroupsV2(root fs.FS) (dirs []string) {
	own := path.Join("sys/fs/cgroup", wordAfter(root, "proc/self/cgroup", "0::"))
	for dir := own; dir != "."; dir = path.Dir(dir) {
		dirs = append(dirs, dir)
	}
	return dirs
}

// leftByRlimits considers ulimit -v and ulimit -d. An allocation beyond them fails cleanly, but one that just fits
// leaves nothing for Go's heap, which ends the process.
func leftByRlimits(root fs.FS) int64 {
	left := func(limitKey, usedKey string) int64 {
		used := numberAfter(root, "proc/self/status", usedKey, 0) << 10
		return numberAfter(root, "proc/self/limits", limitKey, unlimited) - used
	}
	return min(left("Max address space", "VmSize:"), left("Max data size", "VmData:"))
}

// numberAfter is like wordAfter, for a number.
func numberAfter(root fs.FS, file, key string, otherwise int64) int64 {
	if n, err := strconv.ParseInt(wordAfter(root, file, key), 10, 64); err == nil {
		return n
	}
	return otherwise
}

// wordAfter returns the first word after key in a line that starts with it, or "".
func wordAfter(root fs.FS, file, key string) string {
	content, _ := fs.ReadFile(root, file) // each system has only some of the files
	for line := range strings.Lines(string(content)) {
		if rest, ok := strings.CutPrefix(line, key); ok {
			word, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			return word
		}
	}
	return ""
}

// AllowedHugePages returns the bytes of huge pages that the cgroups allow, which is 0 in a pod that requests none.
// Linux would grant more, and kill the process when it touches them.
func AllowedHugePages(root fs.FS) int64 {
	limit := numberAfter(root, "sys/fs/cgroup/hugetlb/hugetlb.2MB.limit_in_bytes", "", unlimited)
	for _, dir := range cgroupsV2(root) {
		limit = min(limit, numberAfter(root, dir+"/hugetlb.2MB.max", "", unlimited))
	}
	return limit
}
