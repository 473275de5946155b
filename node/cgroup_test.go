package node

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestCgroupMemoryLimit(t *testing.T) {
	const service, mount = "0::/system.slice/assay.service\n", "sys/fs/cgroup/"
	for name, c := range map[string]struct {
		cgroup string
		files  map[string]string
		want   int64
	}{
		"no cgroups": {"", nil, math.MaxInt64},
		"no limit":   {service, map[string]string{"system.slice/assay.service/memory.max": "max"}, math.MaxInt64},
		"MemoryMax":  {service, map[string]string{"system.slice/assay.service/memory.max": "4096"}, 4096},
		"MemoryHigh": {service, map[string]string{
			"system.slice/assay.service/memory.max": "4096", "system.slice/assay.service/memory.high": "2048",
		}, 2048},
		"a lower limit of the slice": {service, map[string]string{
			"system.slice/assay.service/memory.max": "4096", "system.slice/memory.max": "1024",
			"system.slice/other.service/memory.max": "512",
		}, 1024},
		"container":               {"0::/\n", map[string]string{"memory.max": "4096"}, 4096},
		"container without /proc": {"", map[string]string{"memory.max": "4096"}, 4096},
		"outside the namespace":   {"0::/../../a\n", map[string]string{"memory.max": "4096"}, 4096},
		"version 1": {"5:cpu:/b\n4:blkio,memory:/a:1\n0::/\n", map[string]string{
			"memory/a:1/memory.limit_in_bytes": "4096", "memory/b/memory.limit_in_bytes": "512",
			"memory/memory.limit_in_bytes": "9223372036854771712",
		}, 4096},
		"version 1 with the host's path": {
			"4:memory:/docker/f00\n", map[string]string{"memory/memory.limit_in_bytes": "4096"}, 4096,
		},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.cgroup)}}
		for file, text := range c.files {
			root[mount+file] = &fstest.MapFile{Data: []byte(text + "\n")}
		}
		if got := cgroupMemoryLimit(root); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
