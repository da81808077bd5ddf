package hostos

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestAvailableMemory_IsTheSmallestLimit(t *testing.T) {
	root := fstest.MapFS{}
	write := func(name, text string) { root[name] = &fstest.MapFile{Data: []byte(text)} }
	require.Greater(t, AvailableMemory(root, true), int64(1<<40))
	write("proc/meminfo", "MemTotal: 99 kB\nMemAvailable:    8 kB\nHugePages_Free: 2\nHugepagesize: 4 kB\n")
	require.EqualValues(t, 8<<10, AvailableMemory(root, false))
	require.EqualValues(t, 16<<10, AvailableMemory(root, true))
	write("proc/self/cgroup", "0::/pod/container\n")
	write("sys/fs/cgroup/pod/container/memory.max", "max\n")
	write("sys/fs/cgroup/pod/memory.max", "5000\n")
	write("sys/fs/cgroup/pod/memory.stat", "anon 600\nfile 3000\nshmem 400\n")
	require.EqualValues(t, 4000, AvailableMemory(root, false))
}

func TestAllowedMemory_FindsTheGroupOfCgroupV1(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/cgroup":                 {Data: []byte("5:cpu:/other\n4:memory:/unit\n0::/\n")},
		"sys/fs/cgroup/memory/memory.stat": {Data: []byte("hierarchical_memory_limit 9000\ntotal_rss 1000\n")},
	}
	require.EqualValues(t, 8000, AllowedMemory(root), "in a container")
	root["sys/fs/cgroup/memory/unit/memory.stat"] = &fstest.MapFile{
		Data: []byte("hierarchical_memory_limit 500\ntotal_rss 100\n"),
	}
	require.EqualValues(t, 400, AllowedMemory(root), "in a unit of systemd")
}

func TestHugePages_AreRationedInAPodThatRequestsNone(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/cgroup": {Data: []byte("0::/pod/container\n")},
		"sys/fs/cgroup/pod/container/hugetlb.2MB.max": {Data: []byte("max\n")},
	}
	require.EqualValues(t, unlimited, AllowedHugePages(root))
	root["sys/fs/cgroup/pod/hugetlb.2MB.max"] = &fstest.MapFile{Data: []byte("0\n")}
	require.Zero(t, AllowedHugePages(root))
}
