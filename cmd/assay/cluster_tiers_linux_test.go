package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/object/objecttest"
)

func s3Environment() []string {
	return []string{"AWS_ACCESS_KEY_ID=" + objecttest.AccessKey, "AWS_SECRET_ACCESS_KEY=" + objecttest.SecretKey}
}

// month names the nth month from January 2001, counted from 0.
func month(n int) string { return fmt.Sprintf("%d-%02d", 2001+n/12, 1+n%12) }

// eventually waits until check returns nil.
func eventually(t testing.TB, check func() error) {
	t.Helper()
	began := time.Now()
	for err := check(); err != nil; err = check() {
		if time.Since(began) > healthyFor {
			t.Fatal(err)
		}
		// Many checks start a process, so a long wait asks less often.
		time.Sleep(min(50*time.Millisecond+time.Since(began)/8, time.Second))
	}
}

// parquetBytes sums the segments below a directory, which may be in use.
func parquetBytes(dir string) (total int64) {
	filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if info, statErr := os.Stat(path); err == nil && statErr == nil && strings.HasSuffix(d.Name(), ".parquet") {
			total += info.Size()
		}
		return nil
	})
	return total
}

// tieredFleet is a cluster with small disks, beside a node that gets the same files and keeps them all.
type tieredFleet struct {
	*fleet
	twin  string
	files uint64
}

// send loads a new file. Like a hospital, it tries again while disks are full or a node is away.
func (f *tieredFleet) send(source, period string) {
	f.t.Helper()
	f.files++
	body, attempt := noise(f.files, 30_000), int(f.files)
	if status, text := put(f.t, f.twin, "t", source, period, body); status != http.StatusCreated {
		f.t.Fatal(text)
	}

	path := "/v1/tables/t/load?" + url.Values{"source": {source}, "period": {period}}.Encode()
	for deadline := time.Now().Add(healthyFor); ; time.Sleep(50 * time.Millisecond) {
		attempt++
		resp, err := http.Post(f.members[attempt%len(f.members)].url+path, "text/csv", bytes.NewReader(body))
		if err == nil {
			resp.Body.Close()
			if err = fmt.Errorf("status %d", resp.StatusCode); resp.StatusCode/100 == 2 {
				return
			}
		}
		if time.Now().After(deadline) {
			f.fail("%s of %s is not accepted: %v\n%s", period, source, err, f.run("table", "lifecycle", "t"))
		}
	}
}

func (f *tieredFleet) compare(base string) {
	f.t.Helper()
	for _, sql := range []string{
		"SELECT _period, _source, COUNT(*), SUM(a), SUM(CRC32(b)) FROM t GROUP BY 1, 2 ORDER BY 1, 2",
		"SELECT * FROM t WHERE _period = '2001-02' ORDER BY b LIMIT 5",
	} {
		if got, want := queryCSV(f.t, base, sql), queryCSV(f.t, f.twin, sql); got != want {
			f.fail("%s:\n%s\nwith all segments on disk:\n%s", sql, got, want)
		}
	}
}

// outage checks what a cluster still does while its store hangs.
func (f *tieredFleet) outage(newest string) {
	f.t.Helper()
	f.send("late", newest)
	local := "SELECT COUNT(*), MAX(b) FROM t WHERE b LIKE '%1' AND _period = '" + newest + "'"
	if got, want := queryCSV(f.t, f.members[0].url, local), queryCSV(f.t, f.twin, local); got != want {
		f.t.Errorf("a local period without the store: %q, want %q", got, want)
	}
	eventually(f.t, func() error {
		if out, _ := f.try("cluster", "status"); !strings.Contains(out, "the oldest unmirrored change is") {
			return fmt.Errorf("the status does not show the mirror's age: %s", out)
		}
		return nil
	})
}

// Three nodes take five times as much as all their disks together, through crashes, an outage of the store and
// corrections of cold months. Then they are lost.
func TestClusterOutgrowsItsDisks(t *testing.T) {
	notShort(t)
	// The file system, the Raft log and the reserve take 16 MiB, and the receipts and statistics of 600 files grow to
	// 3 more. The rest is for local segments, the cache and a load.
	const disk = 28 << 20
	g := objecttest.NewGateway(t)
	store := newFlaky(t, g.Endpoint, objecttest.Faults{})
	location := "s3://" + g.Bucket + "/tiers?endpoint=" + store.address
	flags := []string{"--mirror", location, "--mirror-iceberg", "off", "--cache-size", "2MiB", "--min-free-disk", "1MiB"}
	f := &tieredFleet{fleet: newFleet(t, 3, site{disk: disk, flags: flags, env: s3Environment()})}
	f.twin = serve(t, f.bin, filepath.Join(f.dir, "twin"), "--mirror", "none", "--compact", "off").url
	both := func(sql string) {
		queryCSV(t, f.twin, sql)
		queryCSV(t, f.members[1].url, sql)
	}

	f.send("north", month(0))
	f.run("table", "lifecycle", "t", "--local-periods", "1")
	for n := 1; parquetBytes(filepath.Join(g.Dir, "tiers", "kept")) < 5*3*disk; n++ {
		f.send("north", month(n))
		f.send("south", month(n))
		switch n {
		case 10, 50:
			old := f.leader()
			old.p.kill()
			f.send("north", month(n/5))
			old.start()
		case 20:
			store.pause()
			f.outage(month(n))
			store.resume()
		case 30:
			f.healthy()
			both("DELETE FROM t WHERE _period = '2001-02' AND a % 3 = 0")
			both("UPDATE t SET a = a + 7 WHERE _period = '2001-05' AND _source = 'south' AND a < 100")
		case 40, 60, 70:
			victim := f.members[n/10%3]
			victim.p.kill()
			victim.start()
		}
	}

	f.healthy()
	f.compare(f.members[2].url)
	if plan := queryCSV(t, f.members[0].url, "EXPLAIN SELECT MAX(LENGTH(b)) FROM t"); !strings.Contains(plan, " cold=") {
		t.Errorf("the plan shows nothing cold:\n%s", plan)
	}
	f.run("verify", "--wait")
	drained(t, f.members[0].url)
	for _, m := range f.members {
		m.p.kill()
		m.wipe()
	}

	back := filepath.Join(f.members[0].disk.Mount, "back")
	f.run("restore", "--from", location, "--data", back)
	p, err := launchIn(t, f.env, f.bin, back, flags...)
	noError(t, err)
	f.compare(p.url)
	if text := completeJob(t, p.url, "verify"); !strings.Contains(text, `"damaged":[]`) {
		t.Errorf("verify: %s", text)
	}
}

// A query node needs only the catalog, and storage nodes can leave while segments are cold.
func TestClusterWithNothingLocal(t *testing.T) {
	notShort(t)
	mirror := filepath.Join(t.TempDir(), "mirror")
	f := &tieredFleet{fleet: newFleet(t, 3, site{flags: []string{"--mirror", "file://" + mirror, "--cache-size", "0"}})}
	f.twin = serve(t, f.bin, filepath.Join(f.dir, "twin"), "--mirror", "none").url
	for n := range 3 {
		f.send("north", month(n))
	}
	onDisks := func(want func(int64) bool) {
		t.Helper()
		eventually(t, func() error {
			sum := int64(0)
			for _, m := range f.members {
				sum += parquetBytes(filepath.Join(m.data, "segments"))
			}
			if !want(sum) {
				return fmt.Errorf("the disks hold %d bytes of segments", sum)
			}
			return nil
		})
	}
	f.run("table", "lifecycle", "t", "--local-periods", "0")
	onDisks(func(n int64) bool { return n == 0 })

	noError(t, os.Rename(mirror, mirror+".away"))
	noError(t, os.WriteFile(mirror, nil, 0o600))
	status, text := query(t, f.members[0].url, "SELECT SUM(CRC32(b)) FROM t")
	if status < 500 || !strings.Contains(text, "mirror") {
		t.Errorf("a cold query without the store: status %d: %s", status, text)
	}
	noError(t, os.Remove(mirror))
	noError(t, os.Rename(mirror+".away", mirror))

	reader := f.grow("--role", "query")
	f.compare(reader.url)
	reader.p.kill()
	f.members = f.members[:3]
	f.compare(f.members[0].url)

	f.run("node", "decommission", "n3", "--wait")
	f.members[2].p.kill()
	f.members = f.members[:2]
	f.compare(f.members[1].url)

	f.run("table", "lifecycle", "t", "--local-periods", "all")
	live, err := strconv.ParseInt(queryRows(t, f.members[1].url, "SELECT SUM(stored_bytes) FROM assay.segments WHERE table_name = 't'")[1][0], 10, 64)
	noError(t, err)
	onDisks(func(n int64) bool { return n == 2*live })
}

// Without any lifecycle, --cold-below-free lets a cluster take more than its disks.
func TestOldestGoColdWhenTheDiskRunsShort(t *testing.T) {
	notShort(t)
	mirror := filepath.Join(t.TempDir(), "mirror")
	flags := []string{"--mirror", "file://" + mirror, "--cold-below-free", "16MiB", "--min-free-disk", "1MiB"}
	f := &tieredFleet{fleet: newFleet(t, 3, site{disk: 48 << 20, flags: flags})}
	f.twin = serve(t, f.bin, filepath.Join(f.dir, "twin"), "--mirror", "none").url
	const months = 70
	for n := range months {
		f.send("north", month(n))
	}

	f.compare(f.members[0].url)
	for period, cold := range map[string]bool{month(0): true, month(months - 1): false} {
		plan := queryCSV(t, f.members[0].url, "EXPLAIN SELECT MAX(CRC32(b)) FROM t WHERE _period = '"+period+"'")
		if strings.Contains(plan, " cold=") != cold {
			t.Errorf("%s: want cold=%v:\n%s", period, cold, plan)
		}
	}
}
