package main

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func tenantsOf(t testing.TB, p *process) *tenants {
	return &tenants{t: t, urls: []string{p.url}, tokens: map[string]string{}}
}

// refuses sends a request as root, which must fail with a status and a text.
func (c *tenants) refuses(route, body string, status int, text string) {
	c.t.Helper()
	if r := c.send(0, "root", route, body); r.status != status || !strings.Contains(r.body, text) {
		c.t.Errorf("%s %s: got %d %s, want %d with %q", route, body, r.status, r.body, status, text)
	}
}

// Of an original and its restored copy, only one runs the schedules and takes changes.
func TestOnlyOneOfTwoCopiesActs(t *testing.T) {
	t.Parallel()
	bin, original, mirror := binary(t), t.TempDir(), "file://"+t.TempDir()
	p := serve(t, bin, original, "--mirror", mirror)
	c := tenantsOf(t, p)
	c.change("PUT /v1/tables/labs/load?ack=mirror", "a\n1\n")
	c.change("PUT /v1/schedules/count", `{"on_delivery":"labs","sql":"SELECT COUNT(*) FROM labs"}`)
	drained(t, p.url)
	restore := func() string {
		data := filepath.Join(t.TempDir(), "data")
		if out, err := exec.Command(bin, "restore", "--from", mirror, "--data", data).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return data
	}
	awaitRun := func(c *tenants, want bool) {
		t.Helper()
		eventually(t, func() error {
			if r := c.change("GET /v1/schedules/count/runs", ""); strings.Contains(r.body, `"succeeded"`) != want {
				return errors.New(r.body)
			}
			return nil
		})
	}

	drill := serve(t, bin, restore(), "--mirror", "none")
	c = tenantsOf(t, drill)
	c.change("PUT /v1/tables/labs/load", "a\n2\n")
	eventually(t, func() error {
		if !strings.Contains(drill.log(), "runs no schedules") {
			return errors.New(drill.log())
		}
		return nil
	})
	awaitRun(c, false)
	c.refuses("POST /v1/schedules/count/run", "", http.StatusConflict, "schedules-held")
	drill.stop()
	p.stop()

	for _, own := range []string{"none", mirror} {
		c = tenantsOf(t, serve(t, bin, restore(), "--mirror", own))
		c.change("PUT /v1/tables/labs/load", "a\n3\n")
		awaitRun(c, true)
	}

	c = tenantsOf(t, serve(t, bin, original, "--mirror", mirror))
	c.refuses("PUT /v1/tables/labs/load", "a\n4\n", http.StatusServiceUnavailable, "cluster-replaced")
	c.refuses("POST /v1/sql", "DROP TABLE labs", http.StatusServiceUnavailable, "cluster-replaced")
	c.refuses("GET /readyz", "", http.StatusServiceUnavailable, "taken the mirror over")
	if r := c.send(0, "", "GET /v1/cluster", ""); !strings.Contains(r.body, `"state":"down"`) {
		t.Errorf("the status of the original: %s", r.body)
	}
	c.refuses("POST /v1/sql", "SELECT a FROM labs", http.StatusServiceUnavailable, "--mirror none")
}

func TestFailedRestoreLeavesNoDirectory(t *testing.T) {
	t.Parallel()
	bin, empty := binary(t), t.TempDir()
	for _, data := range []string{filepath.Join(empty, "new"), empty} {
		out, err := exec.Command(bin, "restore", "--from", "file://"+t.TempDir(), "--data", data).CombinedOutput()
		if err == nil {
			t.Fatalf("an empty mirror was restored: %s", out)
		}
		if left, err := os.ReadDir(empty); err != nil || len(left) > 0 {
			t.Errorf("%s: %v is left, %v", data, left, err)
		}
	}
}
