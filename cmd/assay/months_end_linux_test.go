package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

func TestMonthsEnd(t *testing.T) {
	testtier.Integration(t, "starts three nodes, and needs curl")
	monthsEnd(t, 45, 5, 500)
}

func TestSoakMonthsEnd(t *testing.T) {
	testtier.SoakOnly(t)
	monthsEnd(t, 300, 30, 10_000)
}

func januaryOf(hospital, rows int) []byte {
	file := []byte("result_id,patient,taken,test,value,unit\n")
	for i := range rows {
		file = fmt.Appendf(file, "R%d,P%d,2025-01-%02d 08:%02d:00,T%d,%d.%d,mmol/L\n",
			i, i/5+hospital, 1+i%28, i%60, i%40, 3+(i+hospital)%4, (i/4+hospital/4)%10)
	}
	return file
}

// monthsEnd lets all hospitals send at once with plain curl, each as a user of its own and every fifth over a slow line,
// while analysts ask. Nobody retries.
func monthsEnd(t *testing.T, hospitals, analysts, rows int) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	const memory = 1 << 30
	f := newFleet(t, 3, site{flags: []string{"--memory", strconv.Itoa(memory)}})
	c := &tenants{t: t, tokens: map[string]string{}}
	for _, m := range f.members {
		c.urls = append(c.urls, m.url)
	}
	var users []string
	for h := range hospitals {
		users = append(users, fmt.Sprintf("h%d DEFAULT ROLE hospital ATTRIBUTE source = 'H%[1]d'", h))
	}
	for a := range analysts {
		users = append(users, fmt.Sprintf("a%d DEFAULT ROLE analyst", a))
	}
	c.addUsers(users...)
	c.change("PUT /v1/tables/labs/sample", string(januaryOf(0, rows)))
	c.sql("GRANT SELECT ON labs TO analyst")

	var senders, askers sync.WaitGroup
	var allSent atomic.Bool
	var answers atomic.Int64
	for a := range analysts {
		askers.Go(func() {
			for ; !allSent.Load(); time.Sleep(time.Second) {
				query := fmt.Sprintf("SELECT COUNT(*) %% %d AS rest FROM labs WHERE value > 0", rows)
				if r := c.send(a%3, fmt.Sprint("a", a), "POST /v1/sql?format=csv", query); r.body != "rest\n0\n" {
					t.Errorf("an analyst got %d %.300s", r.status, r.body)
					return
				}
				answers.Add(1)
			}
		})
	}

	began := time.Now()
	for h := range hospitals {
		name, file := filepath.Join(f.dir, fmt.Sprint(h, ".csv")), januaryOf(h, rows)
		if err := os.WriteFile(name, file, 0o600); err != nil {
			t.Error(err)
			break
		}
		curl := exec.CommandContext(t.Context(), "curl", "-sS", "-T", name, "-w", "%{http_code}",
			"-H", "Authorization: Bearer "+c.tokens[fmt.Sprint("h", h)],
			fmt.Sprintf("%s/v1/tables/labs/load?source=H%d&period=2025-01", c.urls[h%3], h))
		if h%5 == 0 {
			curl.Args = append(curl.Args, "--limit-rate", strconv.Itoa(len(file)/8))
		}
		senders.Go(func() {
			if out, err := curl.CombinedOutput(); err != nil || !bytes.HasSuffix(out, []byte("201")) {
				t.Errorf("hospital %d: %v: %.400s", h, err, out)
			}
		})
	}
	senders.Wait()
	allSent.Store(true)
	askers.Wait()
	t.Logf("%d files took %s, beside %d answers", hospitals, time.Since(began).Round(time.Second), answers.Load())

	got := c.send(1, "root", "POST /v1/sql?format=csv", "SELECT COUNT(*) AS n FROM labs").body
	if want := fmt.Sprintf("n\n%d\n", hospitals*rows); got != want {
		t.Errorf("the table has %q, want %q", got, want)
	}
	for _, m := range f.members {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.p.cmd.Process.Pid))
		peak := regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status)
		if peak == nil {
			t.Fatalf("%s has ended", m.id)
		}
		kiB, _ := strconv.Atoi(string(peak[1]))
		t.Logf("%s had at most %d MiB", m.id, kiB>>10)
		if kiB<<10 > memory {
			t.Errorf("%s has exceeded its memory", m.id)
		}
	}
}
