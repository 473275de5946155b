package main

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/drive"
)

// TestBenchAgainstServer runs open- and closed-loop benchmarks, cold and warm, and compares the runs.
func TestBenchAgainstServer(t *testing.T) {
	bin, dir := binary(t), t.TempDir()
	server := serve(t, bin, filepath.Join(dir, "data"), "--mirror", "none")
	assay := func(args ...string) (out string, code int) {
		t.Helper()
		var stdout, stderr bytes.Buffer
		cmd := exec.CommandContext(t.Context(), bin, append([]string{"bench"}, args...)...)
		cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "ASSAY_URL="+server.url), &stdout, &stderr
		if err := cmd.Run(); err != nil {
			return stderr.String(), cmd.ProcessState.ExitCode()
		}
		return stdout.String(), 0
	}
	load := []string{"load", "--rows", "5000", "--hospitals", "3", "--months", "2", "--skew", "1"}
	if out, code := assay(load...); code != 0 || !strings.Contains(out, "6 files, 5000 rows") {
		t.Fatalf("%d: %s", code, out)
	}

	if out, code := assay(load...); code != 0 || !strings.Contains(out, "6 files had already been loaded") {
		t.Fatalf("%d: %s", code, out)
	}

	open, closed, html := filepath.Join(dir, "open.json"), filepath.Join(dir, "closed.json"),
		filepath.Join(dir, "run.html")
	places := []string{"--hospitals", "3", "--months", "2", "--warmup", "0s", "--duration", "1s"}
	if out, code := assay(append([]string{
		"run", "--rate", "40", "--cold", "--out", open, "--html", html, "-o", "json",
	}, places...)...); code != 0 {
		t.Fatalf("%d: %s", code, out)
	} else {
		var r drive.Result
		if err := json.Unmarshal([]byte(out), &r); err != nil || r.Total.Requests == 0 || r.Total.Errors > 0 ||
			r.Members != 1 || r.Total.Rows == 0 {
			t.Fatalf("%v: %s", err, out)
		}
	}

	if out, code := assay(append([]string{
		"run", "--clients", "2", "--mix", "labbench", "--questions", "Q01,Q05", "--out", closed,
	}, places...)...); code != 0 || !strings.Contains(out, "Q05") {
		t.Fatalf("%d: %s", code, out)
	}
	if out, code := assay("compare", closed, closed); code != 0 || !strings.Contains(out, "Q05") {
		t.Fatalf("%d: %s", code, out)
	}
	if out, code := assay("compare", open, closed); code != exitError ||
		!strings.Contains(out, "no query in common") {
		t.Fatalf("%d: %s", code, out)
	}

	for _, bad := range [][]string{
		{"run", "--mix", "nothing"},
		{"run", "--duration", "0s"},
		{"run", "--first-month", "May"},
		{"load", "--rows", "0"},
		{"load", "--parallel", "0"},
		{"gen", "--table", "x", "--out", dir},
	} {
		if out, code := assay(bad...); code != exitUsage {
			t.Errorf("%v: %d: %s", bad, code, out)
		}
	}
}
