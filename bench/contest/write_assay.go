package contest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/loop"
)

// assayWriter implements tableWriter.
type assayWriter struct {
	*sizedPlatform
	files *writeFiles
	plain bool

	// Each table gets another hospital, since an erased patient stays erased. So do studies and inboxes get new names.
	source string
}

func resultsTable() workload.Table { return workload.SortedResults().Tables[0] }

func createPlainTable(name string) request {
	columns := strings.ReplaceAll(resultsTable().DuckDBColumns(), `"`, "`")
	return statement(fmt.Sprintf("CREATE TABLE %s (%s)", name, columns))
}

func (w *assayWriter) create(ctx context.Context, c writeCase) error {
	w.tablesMade++
	w.source = fmt.Sprint("h", w.tablesMade)
	switch {
	case c.file == monthFHIR && w.plain: // the load creates it
		return nil
	case c.file == monthFHIR:
		return errors.Join(w.files.make(ctx, sampleFHIR), w.createFrom(ctx, w.files.path(sampleFHIR)))
	case w.plain:
		return w.send(ctx, w.administrator, createPlainTable("labs"))
	}
	return w.createFromSample(ctx)
}

func (w *assayWriter) drop(ctx context.Context) error {
	return w.send(ctx, w.administrator, statement("DROP TABLE IF EXISTS copied"), statement("DROP TABLE labs"))
}

func (w *assayWriter) results() string {
	if w.plain {
		return distinctResults("labs")
	}
	return "labs"
}

func (w *assayWriter) load(ctx context.Context, name string, by door) error {
	_, deliveries := w.files.contents(name)
	path, period := w.files.path(name), deliveries[0].Period()
	options := url.Values{"source": {w.source}, "period": {period}}
	switch {
	case by == byMySQL:
		return w.LoadData(ctx, "root", w.administrator, path,
			fmt.Sprintf("INTO TABLE labs SET @source = '%s', @period = '%s'", w.source, period))
	case by == byInbox:
		return w.loadByInbox(ctx, name, period)
	case by == bySplit:
		options = url.Values{"source": {w.source}, "split": {"month"}}
	case name == monthFHIR:
		options.Set("preset", "fhir")
	}

	return w.as(w.administrator, func(c *client.Client) error {
		upload := client.Upload{Table: "labs", Name: name, Values: options}
		switch by {
		case byResumableUpload:
			return resume(ctx, c, upload, path)
		case bySplit:
			upload.Open = func() (io.ReadCloser, error) { return os.Open(path) }
			_, err := client.SplitOutcome(c.Load(ctx, upload))
			return err
		}
		return engine.Upload(ctx, c, "labs", path, options)
	})
}

func resume(ctx context.Context, c *client.Client, upload client.Upload, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	_, err = c.Resume(ctx, client.Resumable{
		Upload: upload, File: file, Size: size, Fingerprint: upload.Values.Encode(),
		Sent: func(int64) {}, Loading: func(*client.Job) {},
	})
	return err
}

// inboxTimeout ends the wait for a file that an inbox has refused.
const inboxTimeout = 10 * time.Minute

func (w *assayWriter) loadByInbox(ctx context.Context, name, period string) error {
	dir := filepath.Join(w.files.dir, w.source)
	link := filepath.Join(dir, w.source, period+".csv")
	if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o755), os.Link(w.files.path(name), link)); err != nil {
		return err
	}
	route := "/v1/inboxes/" + w.source
	err := w.send(ctx, w.administrator, request{http.MethodPut, route, map[string]string{
		"location": "file://" + filepath.ToSlash(dir), "pattern": "{source}/{period}.csv", "table": "labs",
		"settle": "0s", "every": "1s",
	}})

	waiting, cancel := context.WithTimeout(ctx, inboxTimeout)
	defer cancel()
	for rows := int64(0); err == nil && rows == 0; rows, err = count(waiting, w.Assay, "labs") {
		loop.Sleep(waiting, 100*time.Millisecond)
	}
	return errors.Join(err, w.send(ctx, w.administrator, request{http.MethodDelete, route, nil}))
}

// prepare has a study approved for an extract.
func (w *assayWriter) prepare(ctx context.Context, c writeCase) (err error) {
	if c.call != extractCall {
		return nil
	}
	if w.member, err = w.createUser(ctx, "member_"+w.source); err != nil {
		return err
	}
	columns := []string{"sex", "taken", "test", "value", "unit", "ref_low", "ref_high"}
	study := "/v1/studies/" + w.source
	application := request{http.MethodPut, study, map[string]any{
		"purpose": "A benchmark", "end": time.Now().AddDate(1, 0, 0).Format(time.DateOnly),
		"tables": []any{map[string]any{"table": "labs", "columns": columns}},
	}}
	dictionary := request{http.MethodPut, "/v1/tables/labs/dictionary", map[string]bool{"open": true}}
	if err := errors.Join(w.send(ctx, w.administrator, dictionary), w.send(ctx, w.member, application)); err != nil {
		return err
	}
	return w.send(ctx, w.administrator, request{http.MethodPost, study + "/approve", map[string]int{"version": 1}})
}

func (w *assayWriter) change(ctx context.Context, c writeCase) error {
	switch c.call {
	case retypeCall:
		options := url.Values{"column": {"ref_high"}, "type": {"DECIMAL(18,6)"}}
		return w.send(ctx, w.administrator, request{http.MethodPost, "/v1/tables/labs/retype?" + options.Encode(), nil})
	case eraseCall:
		return w.as(w.administrator, func(c *client.Client) error {
			begun, err := c.Erase(ctx, []api.ErasureSubject{{Identifier: erasedPatient, Source: w.source}})
			if err == nil {
				_, err = c.AwaitErasure(ctx, begun.ID, func(string) {})
			}
			return err
		})
	case extractCall:
		return w.send(ctx, w.member, request{http.MethodPut, "/v1/studies/" + w.source + "/extracts/all", nil})
	case compactCall:
		_, err := w.Compact(ctx, []workload.Table{resultsTable()})
		return err
	}
	return w.send(ctx, w.administrator, statement(c.sql))
}
