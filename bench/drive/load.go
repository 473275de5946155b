package drive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
	"golang.org/x/sync/errgroup"
)

// LoadConfig configures Load.
type LoadConfig struct {
	Spec     datagen.Spec
	Parallel int    // concurrent uploads
	Ack      string // local, quorum or mirror; empty for the server's default
	Logf     func(format string, args ...any)
	Sent     func(bytes int64) // progress callback; may be nil

	Skip func(datagen.Cell) bool // leaves files out; may be nil
}

// LoadResult holds the measurements of a Load.
type LoadResult struct {
	Format         int       `json:"format"`
	Started        time.Time `json:"started"`
	Seconds        float64   `json:"seconds"`
	Data           string    `json:"data"`
	Parallel       int       `json:"parallel"`
	Files          int       `json:"files"`
	Rows           int64     `json:"rows"`
	Bytes          int64     `json:"bytes"` // CSV bytes
	RowsPerSecond  float64   `json:"rows_per_second"`
	BytesPerSecond float64   `json:"bytes_per_second"`
	Receipt        Quantiles `json:"receipt_ms"` // from the first byte of a file to its receipt
	Duplicates     int       `json:"duplicates"` // files already loaded, which distort the rates
}

// Load creates any missing LabBench tables and uploads one file per hospital and month. It checks the row count and
// hash in every receipt, and finally the table's row count. Call ClaimDatabase first, unless the cluster is the
// benchmark's own.
func Load(ctx context.Context, c *Cluster, cfg LoadConfig) (*LoadResult, error) {
	set, err := datagen.New(cfg.Spec)
	if err != nil {
		return nil, err
	}
	if err := c.createMissingTables(ctx); err != nil {
		return nil, err
	}

	l := &loader{
		cluster: c,
		cfg:     &cfg,
		stats:   newStats(),
		out: &LoadResult{
			Format:   Format,
			Started:  time.Now().UTC().Truncate(time.Second),
			Data:     cfg.Spec.String(),
			Parallel: cfg.Parallel,
		},
	}
	for table, write := range map[string]func(io.Writer) error{
		"hospitals": set.WriteHospitals,
		"tests":     datagen.WriteTests,
	} {
		if err := l.loadDimension(ctx, table, write); err != nil {
			return nil, err
		}
	}

	began := time.Now()
	g, loading := errgroup.WithContext(ctx)
	g.SetLimit(max(cfg.Parallel, 1))
	for _, cell := range set.Cells() {
		if cfg.Skip == nil || !cfg.Skip(cell) {
			g.Go(func() error { return l.loadCell(loading, set, cell) })
		}
	}

	if err := g.Wait(); err != nil {
		return nil, err
	}
	l.out.Seconds = time.Since(began).Seconds()
	return l.result(), l.verifyRowCount(ctx, l.out.Rows)
}

func (c *Cluster) createMissingTables(ctx context.Context) error {
	for _, t := range workload.Labs().Tables {
		path := "/v1/tables/" + url.PathEscape(c.qualified(t.Name))
		err := c.call(ctx, http.MethodGet, path, nil, nil)
		if err == nil {
			continue
		}
		if !isNotFound(err) {
			return fmt.Errorf("look for table %s: %w", t.Name, err)
		}

		columns := make([]map[string]string, len(t.Columns))
		for i, col := range t.Columns {
			columns[i] = map[string]string{"name": col.Name, "type": col.Type}
		}

		body := map[string]any{"columns": columns, "sort_by": t.OrderBy}
		if t.Name == "labs" {
			body["partition_by"], body["sort_by"] = []string{"hospital_id", "month(collected_at)"},
				[]string{"test_code", "collected_at"}
		}
		var created api.Table
		if err := c.call(ctx, http.MethodPut, path, body, &created); err != nil {
			return fmt.Errorf("create table %s: %w", t.Name, err)
		}
		// An interruption here would leave a table that the next load refuses.
		if err := c.addToManifest(context.WithoutCancel(ctx), created.ID); err != nil {
			return fmt.Errorf("record table %s: %w", t.Name, err)
		}
	}
	return nil
}

type loader struct {
	cluster *Cluster
	cfg     *LoadConfig

	mu    sync.Mutex
	stats *stats
	out   *LoadResult
}

func (l *loader) loadDimension(ctx context.Context, table string, write func(io.Writer) error) error {
	var text bytes.Buffer
	if err := write(&text); err != nil {
		return err
	}
	rows := int64(bytes.Count(text.Bytes(), []byte{'\n'}) - 1)
	_, err := l.send(ctx, table, url.Values{"source": {"bench"}, "period": {"all"}}, rows, func(w io.Writer) error {
		_, err := w.Write(text.Bytes())
		return err
	})
	return err
}

// loadCell streams one hospital's month while generating it.
func (l *loader) loadCell(ctx context.Context, set *datagen.Set, cell datagen.Cell) error {
	began, size := time.Now(), int64(0)
	slot := url.Values{"source": {l.cluster.source(cell.Hospital)}, "period": {cell.Month}}
	r, err := l.send(ctx, "labs", slot, cell.Rows,
		func(w io.Writer) error {
			size = 0
			return set.WriteCell(ctx, w, cell, func(_, bytes int64) {
				size += bytes
				if l.cfg.Sent != nil {
					l.cfg.Sent(bytes)
				}
			})
		})
	if err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.stats.add(&sample{latency: time.Since(began)})
	l.out.Files++
	l.out.Rows += cell.Rows
	l.out.Bytes += size
	if r.Duplicate {
		l.out.Duplicates++
	}
	return nil
}

// send uploads a file and checks its receipt. It calls write once per attempt.
func (l *loader) send(
	ctx context.Context, table string, slot url.Values, rows int64, write func(io.Writer) error,
) (*client.Receipt, error) {
	name := table + " " + slot.Get("source") + "/" + slot.Get("period")
	if l.cfg.Ack != "" {
		slot.Set("ack", l.cfg.Ack)
	}

	hash := sha256.New()
	c := l.cluster.nodes[l.cluster.nextNode()].client
	r, err := c.Load(ctx, client.Upload{
		Table:  l.cluster.qualified(table),
		Name:   strings.ReplaceAll(slot.Get("source")+"-"+slot.Get("period"), "/", "-") + ".csv",
		Values: slot,
		Open: func() (io.ReadCloser, error) {
			hash = sha256.New()
			in, out := io.Pipe()
			go func(h io.Writer) { out.CloseWithError(write(io.MultiWriter(h, out))) }(hash)
			return in, nil
		},
		Retrying: func(err error, wait time.Duration) { l.cfg.Logf("%s: %v; trying again in %s", name, err, wait) },
	})
	if err == nil {
		err = c.ApproveIfHeld(ctx, r)
	}
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", name, err)
	}
	return r, checkReceipt(name, r, rows, hex.EncodeToString(hash.Sum(nil)))
}

// checkReceipt compares a receipt with what was sent.
func checkReceipt(name string, r *client.Receipt, rows int64, hash string) error {
	var more struct {
		SHA256 string `json:"sha256"`
	}
	if err := json.Unmarshal(r.Raw, &more); err != nil {
		return fmt.Errorf("load %s: read the receipt: %w", name, err)
	}

	switch {
	case r.RecordsIn != rows || r.Accepted != rows || r.Rejected != 0:
		return fmt.Errorf("load %s: %d rows were sent; the receipt says %d, of them %d accepted and %d rejected",
			name, rows, r.RecordsIn, r.Accepted, r.Rejected)
	case more.SHA256 != hash:
		return fmt.Errorf("load %s: the receipt has hash %s, expected %s", name, more.SHA256, hash)
	}
	return nil
}

func (l *loader) result() *LoadResult {
	r := l.out
	r.RowsPerSecond, r.BytesPerSecond = float64(r.Rows)/r.Seconds, float64(r.Bytes)/r.Seconds
	r.Receipt = quantiles(l.stats.latency)
	return r
}

// verifyRowCount checks that the table has at least as many rows as were loaded.
func (l *loader) verifyRowCount(ctx context.Context, rows int64) error {
	count, err := l.cluster.query(ctx, "SELECT COUNT(*) FROM labs")
	switch {
	case err != nil:
		return fmt.Errorf("count loaded rows: %w", err)
	case len(count) != 1:
		return errors.New("count loaded rows: the result is not a single number")
	case count[0] < rows:
		return fmt.Errorf("%d rows were loaded and acknowledged, but the table has %d", rows, count[0])
	}
	return nil
}

// Write writes a result as JSON.
func (r *LoadResult) Write(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(r)
}

// Table writes the result as human-readable text.
func (r *LoadResult) Table(w io.Writer) error {
	_, err := fmt.Fprintf(w, "%s, %d rows, %s in %.1f s, %d at once: %.0f rows and %s per second\nreceipts: "+
		"median %s ms, p99 %s ms, slowest %s ms; all agree with what was sent\n", plural.Count(r.Files, "file"),
		r.Rows, bytesize.Format(r.Bytes), r.Seconds, r.Parallel, r.RowsPerSecond,
		bytesize.Format(int64(r.BytesPerSecond)), formatNumber(r.Receipt.P50), formatNumber(r.Receipt.P99),
		formatNumber(r.Receipt.Max))
	if err == nil && r.Duplicates > 0 {
		_, err = fmt.Fprintf(w, "%s had already been loaded, which distorts the rates\n",
			plural.Count(r.Duplicates, "file"))
	}
	return err
}
