package forecast

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

// The tables of a trial.
const (
	labBenchTable    = "labs"
	recommendedTable = "results" // as "assay table create --from" sets it up
)

// TableSize is that of a table's live segments.
type TableSize struct {
	Segments float64 `json:"segments"`
	Rows     float64 `json:"rows"`
	Bytes    float64 `json:"bytes"`
	CSVBytes float64 `json:"csv_bytes,omitempty"`
}

func (t *testbed) sizeOf(ctx context.Context, table string) (s TableSize) {
	text := t.sql(ctx, "SELECT TABLE_ROWS, DATA_LENGTH FROM information_schema.tables WHERE TABLE_NAME = '"+table+"'")
	text += "," + t.sql(ctx, "SELECT COUNT(DISTINCT _segment) FROM "+table)
	if t.err == nil {
		_, t.err = fmt.Sscanf(text, "%f,%f,%f", &s.Rows, &s.Bytes, &s.Segments)
	}
	return s
}

func (t *testbed) makeCold(ctx context.Context, tables ...string) {
	for _, table := range tables {
		t.command(ctx, "table", "lifecycle", table, "--local-periods", "0")
	}
	for _, table := range tables {
		segments := t.sizeOf(ctx, table).Segments
		t.await(ctx, table+" to go cold", func() bool {
			t.settle(ctx)
			return strings.Contains(t.sql(ctx, "EXPLAIN SELECT * FROM "+table), fmt.Sprint("cold=", segments))
		})
	}
	t.settle(ctx)
}

func (t *testbed) loadLabBench(ctx context.Context, spec datagen.Spec, skip func(datagen.Cell) bool) {
	if t.err != nil {
		return
	}
	var target *drive.Cluster
	if target, t.err = drive.Dial(t.url(0), t.Administrator, false); t.err == nil {
		defer target.Close()
		_, t.err = drive.Load(ctx, target, drive.LoadConfig{Spec: spec, Parallel: 2, Logf: t.cfg.Say, Skip: skip})
	}
}

func (t *testbed) createUsers(ctx context.Context) {
	t.as("", func(c *client.Client) error {
		password := rand.Text()
		user := map[string]any{"name": "root", "password": password, "roles": []string{"administrator"}}
		if err := c.Call(ctx, http.MethodPost, "/v1/users", user, nil); err != nil {
			return err
		}
		session, err := c.Login(ctx, "root", password)
		if err == nil {
			t.Administrator = session.Token
		}
		return err
	})
	t.sql(ctx, "CREATE USER researcher")
	t.sql(ctx, "GRANT analyst TO researcher")
	t.as(t.Administrator, func(c *client.Client) error {
		credential, err := c.CreateToken(ctx, api.TokenRequest{User: "researcher"})
		t.Analyst = credential.Token
		return err
	})
}

// createRecommended follows the steward's guide. The table gets a key, a sort order, a standard view and opt-outs.
func (t *testbed) createRecommended(ctx context.Context, labs datagen.Laboratories) {
	var text bytes.Buffer
	path, small := filepath.Join(t.dir, "sample.csv"), datagen.Laboratories{Results: 500_000, Seed: labs.Seed}
	t.err = cmp.Or(t.err, small.WriteDelivery(&text, datagen.Delivery{}), os.WriteFile(path, text.Bytes(), 0o600))
	t.command(ctx, "table", "create", recommendedTable, "--from", path, "--time-zone", "UTC")
	t.as(t.Administrator, func(c *client.Client) error {
		return c.Call(ctx, http.MethodPut, "/v1/tables/"+recommendedTable+"/standard", struct{}{}, nil)
	})
	t.sql(ctx, "GRANT SELECT ON "+recommendedTable+" TO researcher")

	lists := map[string][]byte{recommendedTable + "_mapping": labs.Mapping(), "opt_outs": labs.OptOuts()}
	for table, rows := range lists {
		t.upload(ctx, table, nil, func(w io.Writer) error { _, err := w.Write(rows); return err })
	}
}

// deliverMonth returns the size of the hospitals' files.
func (t *testbed) deliverMonth(ctx context.Context, labs datagen.Laboratories, month int) (csvBytes float64) {
	for hospital := range labs.Hospitals() {
		d := datagen.Delivery{Hospital: hospital, Month: month}
		t.cfg.Say("trial: loading %s of %s", d.Period(), d.Source())
		slot := url.Values{"source": {d.Source()}, "period": {d.Period()}}
		csvBytes += t.upload(ctx, recommendedTable, slot, func(w io.Writer) error { return labs.WriteDelivery(w, d) })
	}
	return csvBytes
}

func (t *testbed) upload(
	ctx context.Context, table string, slot url.Values, write func(io.Writer) error,
) (sent float64) {
	open := func() (io.ReadCloser, error) {
		body, w := io.Pipe()
		go func() { w.CloseWithError(write(w)) }()
		return body, nil
	}
	t.as(t.Administrator, func(c *client.Client) error {
		receipt, err := c.Load(ctx, client.Upload{Table: table, Name: table + ".csv", Values: slot, Open: open})
		if err != nil {
			return fmt.Errorf("load %s: %w", table, err)
		}
		sent = float64(receipt.BytesIn)
		return c.ApproveIfHeld(ctx, receipt)
	})
	return sent
}

// loadSample starts one node, and gives each table two segments.
func (t *testbed) loadSample(ctx context.Context, segmentRows int64) Dataset {
	seed := t.cfg.Deployment.Seed + 1
	t.restart(ctx, 1)
	t.loadLabBench(ctx, labBenchSpec(segmentRows, seed), func(c datagen.Cell) bool {
		return c.Path() != "H0001/2025-03.csv" && c.Path() != "H0003/2025-03.csv"
	})
	return t.loadRecommended(ctx, 1, segmentRows, seed)
}

func laboratories(hospitals int, deliveryRows int64, seed uint64) datagen.Laboratories {
	yearly := deliveryRows * datagen.HistoryMonths
	return datagen.Laboratories{Results: yearly * int64(hospitals), Sources: hospitals, Seed: seed}
}

// loadRecommended adds the second table, and describes both.
func (t *testbed) loadRecommended(ctx context.Context, hospitals int, segmentRows int64, seed uint64) (d Dataset) {
	labs := laboratories(hospitals, segmentRows, seed)
	t.createUsers(ctx)
	t.createRecommended(ctx, labs)
	csvBytes := t.deliverMonth(ctx, labs, 0)
	d.Month = t.measureWork(ctx, func() { csvBytes += t.deliverMonth(ctx, labs, 1) })

	size := t.sizeOf(ctx, recommendedTable)
	size.CSVBytes = csvBytes
	d.Tables = map[string]TableSize{
		recommendedTable: size,
		labBenchTable:    t.sizeOf(ctx, labBenchTable),
	}
	return d
}
