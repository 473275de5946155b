package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/client"
)

// Assay runs a server as a child process and queries it over HTTP.
type Assay struct {
	Binary  string // path of the assay executable
	Dir     string
	Threads int
	Flags   []string // extra flags for assay serve
	MySQL   bool     // it also serves MySQL clients

	server *server
	client *client.Client
	token  string

	mysqlAddress string
}

// Name is workload.Assay.
func (a *Assay) Name() string { return workload.Assay }

// DataDir returns the node's data directory.
func (a *Assay) DataDir() string { return a.Dir }

// PID returns the server's process ID.
func (a *Assay) PID() int { return a.server.cmd.Process.Pid }

// Start runs assay serve on a free loopback port.
func (a *Assay) Start(ctx context.Context) error {
	args := []string{
		"serve", "--data", a.Dir, "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--gossip", "127.0.0.1:0",
		"--mirror", "none",
		"--threads", fmt.Sprint(a.Threads), "--query-timeout", "1h", "--log-level", "warn",
	}
	var err error
	if a.MySQL {
		if a.mysqlAddress, err = freeAddress(ctx); err != nil {
			return err
		}
		args = append(args, "--mysql", a.mysqlAddress)
	}
	if a.server, err = startServer(ctx, a.Binary, append(args, a.Flags...)); err != nil {
		return err
	}
	a.client, err = client.New(a.server.url, a.token)
	return err
}

// URL returns the address of the running server.
func (a *Assay) URL() string { return a.server.url }

// SignIn makes all further requests with a token.
func (a *Assay) SignIn(token string) (err error) {
	a.client.Close()
	a.token = token
	a.client, err = client.New(a.server.url, token)
	return err
}

// Stop shuts the server down with SIGTERM.
func (a *Assay) Stop() error {
	a.client.Close()
	return a.server.stop()
}

// Version returns the version that the binary reports.
func (a *Assay) Version(ctx context.Context) (string, error) { return binaryVersion(ctx, a.Binary) }

// Load creates a sorted table with the declared types and uploads the files.
func (a *Assay) Load(ctx context.Context, t workload.Table, files []string) error {
	return a.load(ctx, t, files, LoadOptions{Sort: true})
}

// Convert loads into a scratch table. With type inference, the first upload creates the table.
func (a *Assay) Convert(ctx context.Context, t workload.Table, files []string, opts LoadOptions) (string, error) {
	t.Name += "_converted"
	return t.Name, a.load(ctx, t, files, opts)
}

// Discard removes the table that Convert made.
func (a *Assay) Discard(ctx context.Context, t workload.Table) error {
	return a.client.Call(ctx, http.MethodDelete, "/v1/tables/"+t.Name+"_converted", nil, nil)
}

// load uploads up to a.Threads files concurrently.
func (a *Assay) load(ctx context.Context, t workload.Table, files []string, opts LoadOptions) error {
	if !opts.Infer {
		if err := a.create(ctx, t, opts); err != nil {
			return fmt.Errorf("create table %s: %w", t.Name, err)
		}
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(a.Threads)
	for _, f := range files {
		g.Go(func() error { return a.send(ctx, t.Name, f) })
	}
	return g.Wait()
}

func (a *Assay) create(ctx context.Context, t workload.Table, opts LoadOptions) error {
	type column struct {
		Name string `json:"name"`
		Type string `json:"type"`
	}
	var body struct {
		Columns []column `json:"columns"`
		SortBy  []string `json:"sort_by,omitempty"`
	}
	for _, c := range t.Columns {
		body.Columns = append(body.Columns, column{c.Name, c.Type})
	}

	if opts.Sort {
		body.SortBy = t.OrderBy
	}
	return a.client.Call(ctx, http.MethodPut, "/v1/tables/"+t.Name, body, nil)
}

func (a *Assay) send(ctx context.Context, table, file string) error {
	period, source := filepath.Base(file), filepath.Base(filepath.Dir(file))
	return Upload(ctx, a.client, table, file, url.Values{"source": {source}, "period": {period}})
}

// Upload loads a file, and fails if a row is rejected.
func Upload(ctx context.Context, c *client.Client, table, file string, options url.Values) error {
	r, err := c.Load(ctx, client.Upload{
		Table: table, Name: filepath.Base(file), Values: options,
		Open: func() (io.ReadCloser, error) { return os.Open(file) },
	})
	if err != nil {
		return fmt.Errorf("load %s: %w", file, err)
	}
	if r.Rejected != 0 {
		return fmt.Errorf("load %s: %d of %d rows rejected", file, r.Rejected, r.RecordsIn)
	}
	return c.ApproveIfHeld(ctx, r)
}

// Compact compacts the tables and waits for completion.
func (a *Assay) Compact(ctx context.Context, tables []workload.Table) (string, error) {
	for _, t := range tables {
		err := a.runJob(ctx, "/v1/tables/"+t.Name+"/compact")
		if isMissingRoute(err) {
			return "this build of Assay has no compaction", nil
		}
		if err != nil {
			return "", fmt.Errorf("compact %s: %w", t.Name, err)
		}
	}
	return "compacted", nil
}

// isMissingRoute reports whether the server has no such path or method.
func isMissingRoute(err error) bool {
	var p *client.Problem
	return errors.As(err, &p) && (p.Status == http.StatusNotFound || p.Status == http.StatusMethodNotAllowed ||
		p.Status == http.StatusNotImplemented)
}

// runJob starts a job and polls until it ends.
func (a *Assay) runJob(ctx context.Context, path string) error {
	var job struct {
		ID    string          `json:"id"`
		State string          `json:"state"`
		Error *client.Problem `json:"error"`
	}
	if err := a.client.Call(ctx, http.MethodPost, path, struct{}{}, &job); err != nil {
		return err
	}

	for job.State == "RUNNING" || job.State == "QUEUED" {
		select {
		case <-time.After(20 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := a.client.Call(ctx, http.MethodGet, "/v1/jobs/"+job.ID, nil, &job); err != nil {
			return err
		}
	}

	if job.Error != nil {
		return job.Error
	}
	return nil
}

// Attach registers the files' directory, which must contain nothing else.
func (a *Assay) Attach(ctx context.Context, t workload.Table, files []string) error {
	body := map[string]string{"location": "file://" + filepath.Dir(files[0]) + "/", "format": "parquet"}
	err := a.client.Call(ctx, http.MethodPost, "/v1/tables/"+t.Name+"/attach", body, nil)
	if isMissingRoute(err) {
		return fmt.Errorf("attach is %w in this build of Assay", ErrNotAvailable)
	}
	return err
}

// Bytes returns the size of the live segments.
func (a *Assay) Bytes(ctx context.Context, tables []workload.Table) (int64, error) {
	total := int64(0)
	for _, table := range tables {
		var t struct{ Bytes int64 }
		if err := a.client.Call(ctx, http.MethodGet, "/v1/tables/"+table.Name, nil, &t); err != nil {
			return 0, err
		}
		total += t.Bytes
	}
	return total, nil
}

// Rows runs a statement and reads its JSON.
func (a *Assay) Rows(ctx context.Context, sql string) (*Result, error) {
	out, err := a.run(ctx, sql)
	if err != nil {
		return nil, err
	}

	var result struct {
		Columns []struct{ Name, Type string }
		Rows    [][]any
	}
	dec := json.NewDecoder(bytes.NewReader(out))
	dec.UseNumber()
	if err := dec.Decode(&result); err != nil {
		return nil, fmt.Errorf("decode the result: %w", err)
	}

	res := &Result{}
	for _, c := range result.Columns {
		res.Columns = append(res.Columns, Column{Name: c.Name, Inexact: c.Type == "DOUBLE"})
	}

	for _, row := range result.Rows {
		res.Rows = append(res.Rows, textRow(row))
	}
	return res, nil
}

func textRow(row []any) []*string {
	out := make([]*string, len(row))
	for i, v := range row {
		if v != nil {
			s := fmt.Sprint(v)
			out[i] = &s
		}
	}
	return out
}

// run returns a query's result as JSON, bypassing the result cache.
func (a *Assay) run(ctx context.Context, sql string) ([]byte, error) {
	var out bytes.Buffer
	summary, err := a.client.Run(ctx, client.Statement{SQL: sql, Format: "json", Cache: "bypass"}, &out)
	if err == nil && summary.Cache == "hit" {
		return nil, errors.New("the result came from the cache, so its time says nothing about the engine")
	}
	return out.Bytes(), classifyHTTPError(err)
}

// classifyHTTPError converts a rejected statement to Unsupported and passes other errors through.
func classifyHTTPError(err error) error {
	var p *client.Problem
	if errors.As(err, &p) && p.Status < http.StatusInternalServerError {
		return &Unsupported{Reason: p.Error()}
	}
	return err
}

// Time times a statement, including reading its whole result.
func (a *Assay) Time(ctx context.Context, sql string) (Timing, error) {
	cpu := ProcessCPU(a.PID())
	start := time.Now()
	out, err := a.run(ctx, sql)
	wall := time.Since(start)
	if err != nil {
		return Timing{}, err
	}

	used := ProcessCPU(a.PID()) - cpu
	var tail struct {
		Stats struct {
			ElapsedMS float64 `json:"elapsed_ms"`
		}
	}
	if err := json.Unmarshal(out, &tail); err != nil {
		return Timing{}, fmt.Errorf("decode the result: %w", err)
	}
	return Timing{WallMS: ms(wall), CPUMS: ms(used), ServerMS: tail.Stats.ElapsedMS}, nil
}

// Plan times a dry run of a statement.
func (a *Assay) Plan(ctx context.Context, sql string) (Timing, error) {
	cpu, start := ProcessCPU(a.PID()), time.Now()
	_, err := a.client.Run(ctx, client.Statement{SQL: sql, Format: "json", DryRun: true, Cache: "bypass"}, io.Discard)
	return Timing{WallMS: ms(time.Since(start)), CPUMS: ms(ProcessCPU(a.PID()) - cpu)}, classifyHTTPError(err)
}

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
