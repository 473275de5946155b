package main

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/testtier"
)

// countedBody adds what is read from a response to a total.
type countedBody struct {
	io.ReadCloser
	total *atomic.Int64
}

func (b countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.total.Add(int64(n))
	return n, err
}

// segmentTraffic counts the reads of Parquet objects.
type segmentTraffic struct{ requests, bytes atomic.Int64 }

func (s *segmentTraffic) reset() {
	s.requests.Store(0)
	s.bytes.Store(0)
}

func (s *segmentTraffic) cost(wall, cpu time.Duration) coldCost {
	return coldCost{wall: wall, cpu: cpu, requests: s.requests.Load(), bytes: s.bytes.Load()}
}

// coldCost is what one query took.
type coldCost struct {
	wall, cpu                time.Duration
	requests, bytes, scanned int64
}

func (c coldCost) String() string {
	return fmt.Sprintf("%v, %v of CPU, %d requests, %d bytes", c.wall.Round(time.Millisecond),
		c.cpu.Round(time.Millisecond), c.requests, c.bytes)
}

func fastest(runs []coldCost) coldCost {
	return slices.MinFunc(runs, func(a, b coldCost) int { return cmp.Compare(a.wall, b.wall) })
}

// TestSoakColdQueries reports what first queries fetch of cold segments in a bucket that is 100 ms away, and their
// times beside those from the disk and those of ClickHouse on the same objects.
func TestSoakColdQueries(t *testing.T) {
	testtier.SoakOnly(t)
	modules, installed := rival.Locate("../../bench/rival")
	if !installed {
		t.Skip("the rival engines are not installed: make rivals")
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true") // or ClickHouse asks the cloud for its region
	t.Setenv("AWS_REGION", "us-east-1")

	endpoint, _ := gateway(t)
	var traffic segmentTraffic
	pooled := &http.Transport{MaxIdleConnsPerHost: 128}
	t.Cleanup(pooled.CloseIdleConnections)
	distant := newFlaky(t, endpoint, objecttest.Faults{})
	distant.via = roundTrip(func(r *http.Request) (*http.Response, error) {
		time.Sleep(100 * time.Millisecond)
		resp, err := pooled.RoundTrip(r)
		if err == nil && strings.HasSuffix(r.URL.Path, ".parquet") {
			traffic.requests.Add(1)
			resp.Body = countedBody{resp.Body, &traffic.bytes}
		}
		return resp, err
	})

	bin, data := binary(t), filepath.Join(t.TempDir(), "data")
	flags := []string{
		"--mirror", "s3://assay/cold?endpoint=" + distant.address, "--mirror-iceberg", "off", "--compact", "off",
		"--cache-size", "0",
	}
	p := serve(t, bin, data, flags...)
	command := func(args string) {
		if out, err := exec.Command(bin, append(strings.Fields(args), "--url", p.url)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	command(fmt.Sprintf("bench load --rows %d --hospitals 1 --months 6", testtier.Soaked(2_400_000, 24_000_000)))
	drained(t, p.url)
	_, key, _ := strings.Cut(mirrorFiles(t, "s3://assay/cold?endpoint="+endpoint, "bench.labs")[0].URL, "s3://")
	view := fmt.Sprintf("s3('%s/%s/*.parquet', '%s', '%s')", // nothing has been replaced, so all files are live
		distant.address, path.Dir(key), objecttest.AccessKey, objecttest.SecretKey)

	// Each engine starts anew for each query, so that neither has a footer or a page in memory.
	inAssay := func(sql string) (c coldCost) {
		p.stop()
		p = serve(t, bin, data, flags...)
		drained(t, p.url)
		traffic.reset()
		began, cpu := time.Now(), engine.ProcessCPU(p.cmd.Process.Pid)
		r := (&tenants{t: t, urls: []string{p.url}}).send(0, "", "POST /v1/sql?cache=bypass&database=bench", sql)
		if r.status != http.StatusOK {
			t.Fatal(r.body)
		}
		c = traffic.cost(time.Since(began), engine.ProcessCPU(p.cmd.Process.Pid)-cpu)
		c.scanned = r.Stats.BytesScanned
		return c
	}
	inClickHouse := func(sql string) coldCost {
		w, err := rival.Start(t.Context(),
			rival.Spec{Engine: "clickhouse", Modules: modules, Folder: t.TempDir(), Threads: runtime.NumCPU()})
		noError(t, err)
		defer w.Kill()
		traffic.reset()
		r, err := w.Ask("time", strings.Replace(sql, "FROM labs", "FROM "+view, 1))
		noError(t, err)
		return traffic.cost(time.Duration(r.WallMS*1e6), time.Duration(r.CPUMS*1e6))
	}

	queries := []string{
		"SELECT test_code, AVG(value) FROM labs GROUP BY 1",
		"SELECT unit, sex, status, SUM(value), MIN(collected_at) FROM labs GROUP BY 1, 2, 3",
		"SELECT COUNT(DISTINCT patient_id) FROM labs WHERE test_code = '10000-0'",
		"SELECT * FROM labs WHERE patient_id = 'P000012345'",
		"SELECT * FROM labs ORDER BY value DESC LIMIT 10",
	}
	var local []coldCost
	for _, sql := range queries {
		local = append(local, fastest([]coldCost{inAssay(sql), inAssay(sql), inAssay(sql)}))
	}
	command("table lifecycle bench.labs --local-periods 0")
	eventually(t, func() error {
		// Only the two small reference tables stay.
		if n := parquetBytes(filepath.Join(data, "segments")); n > 1<<20 {
			return fmt.Errorf("%d bytes are not cold", n)
		}
		return nil
	})
	drained(t, p.url)

	for i, sql := range queries {
		var ours, theirs []coldCost
		for range 3 { // in turns, so that background noise affects both
			ours, theirs = append(ours, inAssay(sql)), append(theirs, inClickHouse(sql))
		}
		a, c := fastest(ours), fastest(theirs)
		t.Logf("%s\nAssay:      %v for %d scanned\nClickHouse: %v\nfetched/scanned %.2f; ClickHouse/Assay: time %.2f, "+
			"CPU %.2f, bytes %.2f", sql, a, a.scanned, c, float64(a.bytes)/float64(a.scanned),
			c.wall.Seconds()/a.wall.Seconds(), c.cpu.Seconds()/a.cpu.Seconds(), float64(c.bytes)/float64(a.bytes))
		t.Logf("local: %v; cold/local %.2f", local[i], a.wall.Seconds()/local[i].wall.Seconds())
	}
}

// BenchmarkHistory compares one hospital's month in a compacted table of one year and of ten.
func BenchmarkHistory(b *testing.B) {
	const hospitals = 40
	var nodes []*tenants
	for _, months := range []int{12, 120} {
		c := tenantsOfNode(b, "--compact", "off")
		c.sql("CREATE TABLE labs (a INT, b TEXT)")
		for i := range months * hospitals {
			route := fmt.Sprintf("PUT /v1/tables/labs/load?source=H%d&period=%s", i%hospitals, month(i/hospitals))
			c.change(route, string(noise(uint64(i), 30)))
		}
		completeJob(b, c.urls[0], "tables/labs/compact")
		nodes = append(nodes, c)
	}

	timed := func(c *tenants) float64 {
		began := time.Now()
		c.change("POST /v1/sql?cache=bypass", "SELECT MAX(b) FROM labs WHERE _source = 'H7' AND _period = '2001-06'")
		return time.Since(began).Seconds()
	}
	var ratios []float64
	for b.Loop() { // in turns, so that background noise affects both
		year := timed(nodes[0])
		ratios = append(ratios, timed(nodes[1])/year)
	}
	slices.Sort(ratios)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(ratios[len(ratios)/2], "ten-years/one")
}
