package node_test

import (
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
)

// TestHugePages requests huge pages and allocates in a child process.
func TestHugePages(t *testing.T) {
	if os.Getenv("ASSAY_TEST_HUGE") == "" {
		mode, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
		if err != nil || !strings.Contains(string(mode), "[madvise]") {
			t.Skip("the system gives no huge pages to those who ask")
		}
		cmd := exec.Command(os.Args[0], "-test.run", "^TestHugePages$", "-test.v")
		cmd.Env = append(os.Environ(), "ASSAY_TEST_HUGE=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}

	resident := func(what string) string {
		all, err := os.ReadFile("/proc/self/smaps_rollup")
		if err != nil {
			t.Fatal(err)
		}
		return regexp.MustCompile(what + `: +(\d+) kB`).FindStringSubmatch(string(all))[1]
	}
	runtime.KeepAlive(make([]byte, 8<<20)) // leaves used pages where the region will begin
	runtime.GC()
	node.HugePages(&config.Settings{HugePages: "on", Memory: 4 << 30})
	if kb := resident("Rss"); len(kb) > 5 {
		t.Errorf("%s kB are resident before anything was allocated", kb)
	}
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	if kb := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)[1]; len(kb) > 6 {
		t.Errorf("the whole region was touched: %s kB were resident", kb)
	}

	held := make([]byte, 64<<20)
	for i := 0; i < len(held); i += 4096 {
		held[i] = 1
	}

	if kb := resident("AnonHugePages"); len(kb) < 5 {
		t.Errorf("%s kB of 64 MB are huge pages", kb)
	}
	held[0]++
}
