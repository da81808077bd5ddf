package randomx

import (
	"io/fs"
	"math"
	"path"
	"strconv"
	"strings"
)

const (
	// fastMemory is what must be available for fast mode in bytes: dataset, cache, and a reserve.
	fastMemory = (2080 + 256 + 512) << 20
	// lowMemory is the available memory below which the dataset is freed, before the process is killed.
	lowMemory = 256 << 20
)

// availableMemory returns the bytes that the machine and the process's cgroups allow; without
// information, any number.
func availableMemory(root fs.FS, largePages bool) int64 {
	number := func(file, key string, otherwise int64) int64 {
		if n, err := strconv.ParseInt(wordAfter(root, file, key), 10, 64); err == nil {
			return n
		}
		return otherwise
	}
	const meminfo, unknown = "proc/meminfo", math.MaxInt64 >> 11
	have := number(meminfo, "MemAvailable:", unknown) << 10
	if largePages {
		have += number(meminfo, "HugePages_Free:", 0) * number(meminfo, "Hugepagesize:", 0) << 10
	}
	const v1 = "sys/fs/cgroup/memory/memory.stat"
	have = min(have, number(v1, "hierarchical_memory_limit ", unknown)-number(v1, "total_rss ", 0))
	for dir := path.Join("sys/fs/cgroup", wordAfter(root, "proc/self/cgroup", "0::")); dir != "."; dir = path.Dir(dir) {
		used := number(dir+"/memory.stat", "anon ", 0) + number(dir+"/memory.stat", "shmem ", 0) // as of Postgres
		have = min(have, number(dir+"/memory.max", "", unknown)-used)
	}
	return have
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
