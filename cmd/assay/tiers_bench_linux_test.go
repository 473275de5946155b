package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/object/objecttest"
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

// TestSoakColdQueries reports what first queries fetch of cold segments in a bucket that is 25 ms away, and their
// times beside ClickHouse on the same objects.
func TestSoakColdQueries(t *testing.T) {
	if os.Getenv("ASSAY_SOAK") == "" {
		t.Skip("set ASSAY_SOAK")
	}
	endpoint, _ := gateway(t)
	var fetched, requests atomic.Int64
	distant := newFlaky(t, endpoint, objecttest.Faults{})
	distant.via = roundTrip(func(r *http.Request) (*http.Response, error) {
		time.Sleep(25 * time.Millisecond)
		resp, err := http.DefaultTransport.RoundTrip(r)
		if err == nil && strings.HasSuffix(r.URL.Path, ".parquet") {
			requests.Add(1)
			resp.Body = countedBody{resp.Body, &fetched}
		}
		return resp, err
	})

	bin, data := binary(t), filepath.Join(t.TempDir(), "data")
	flags := []string{
		"--mirror", "s3://assay/cold?endpoint=" + distant.address, "--mirror-iceberg", "off", "--compact", "off",
		"--cache-size", "0",
	}
	p := serve(t, bin, data, flags...)
	for _, args := range []string{
		"bench load --rows 4000000 --hospitals 2 --months 12", "table lifecycle labs --local-periods 0",
	} {
		if out, err := exec.Command(bin, append(strings.Fields(args), "--url", p.url)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	eventually(t, func() error {
		if n := parquetBytes(filepath.Join(data, "segments")); n > 0 {
			return fmt.Errorf("%d bytes are not cold", n)
		}
		return nil
	})
	drained(t, p.url)
	view := fmt.Sprintf("s3('%s/assay/cold/live/labs/**.parquet', '%s', '%s')",
		distant.address, objecttest.AccessKey, objecttest.SecretKey)

	for _, sql := range []string{
		"SELECT hospital_id, AVG(value) FROM labs GROUP BY 1",
		"SELECT unit, sex, status, SUM(value), MIN(collected_at) FROM labs GROUP BY 1, 2, 3",
		"SELECT COUNT(DISTINCT patient_id) FROM labs WHERE test_code = '2345-7'",
		"SELECT * FROM labs ORDER BY value DESC LIMIT 10",
	} {
		p.stop()
		p = serve(t, bin, data, flags...)
		drained(t, p.url)
		fetched.Store(0)
		requests.Store(0)
		began := time.Now()
		r := (&tenants{t: t, urls: []string{p.url}}).send(0, "", "POST /v1/sql?cache=bypass", sql)
		took := time.Since(began)
		if r.status != http.StatusOK {
			t.Fatal(r.body)
		}
		t.Logf("%s\n%v, %d requests, %d bytes fetched for %d scanned", sql, took, requests.Load(), fetched.Load(),
			r.Stats.BytesScanned)

		// The rival reads its own clock before and after, so that its start does not count.
		timed := "SELECT toUnixTimestamp64Milli(now64())"
		rows := askRival(t, "clickhouse", "CREATE TABLE began ENGINE = Memory AS "+timed+" AS at",
			"SELECT max(toUnixTimestamp64Milli(nowInBlock64(3))) - (SELECT at FROM began), sum(ignore(*)) FROM ("+
				strings.Replace(sql, "FROM labs", "FROM "+view, 1)+")")
		t.Logf("ClickHouse: %s ms", rows[0][0])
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
