package demo

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/ingest/receipt"
	"golang.org/x/sync/errgroup"
)

const labsPath = "/v1/tables/labs"

const createLabs = `CREATE TABLE labs (
  patient_id VARCHAR, sex VARCHAR, age INT, setting VARCHAR, collected_at TIMESTAMP, test VARCHAR,
  value DECIMAL(9,2), value__comparator VARCHAR, unit VARCHAR, ref_low DECIMAL(9,2), ref_high DECIMAL(9,2), flag VARCHAR
) SUBJECT (patient_id) PER SOURCE PROTECTED`

// senders is how many hospitals send at once. Their loads share the waits for the disk.
const senders = 8

// define creates the list of hospitals and the tables.
func (t *Tour) define(ctx context.Context) error {
	hospitals := [][]string{{"code", "name", "contacts", "first_period"}}
	for _, h := range t.Platform.Hospitals {
		contact := fmt.Sprintf("Laboratory <lab@h%d.example>", h.seed)
		hospitals = append(hospitals, []string{h.Code, h.Name, contact, period(t.Platform.Months[0])})
	}
	if _, err := t.Client.ImportSources(ctx, bytes.NewReader(encode(hospitals)), false); err != nil {
		return fmt.Errorf("import the hospitals: %w", err)
	}

	if _, err := t.Client.Run(ctx, client.Statement{SQL: createLabs}, io.Discard); err != nil {
		return fmt.Errorf("create the table: %w", err)
	}
	measure := map[string]any{
		"test": "test", "value": "value", "unit": "unit", "ref_low": "ref_low", "ref_high": "ref_high",
		"time": "collected_at",
	}
	if err := t.put(ctx, "/measure", measure); err != nil {
		return err
	}
	if err := t.put(ctx, "/standard", map[string]any{}); err != nil {
		return err
	}
	return t.loadReferenceTables(ctx)
}

func (t *Tour) put(ctx context.Context, path string, body map[string]any) error {
	if err := t.Client.Call(ctx, http.MethodPut, labsPath+path, body, nil); err != nil {
		return fmt.Errorf("put %s: %w", labsPath+path, err)
	}
	return nil
}

// loadReferenceTables names the tests and maps their units. Creatinine in moles is left for the user to map.
func (t *Tour) loadReferenceTables(ctx context.Context) error {
	tests := [][]string{{"test", "name", "panel", "specimen"}}
	mapping := [][]string{{"test", "unit", "code", "standard_unit", "factor"}}
	for _, p := range panels() {
		for _, a := range p.analytes {
			tests = append(tests, []string{a.code, a.name, p.name, a.specimen})
			mapping = append(mapping, []string{a.code, a.unit, a.code, a.unit, "1"})
			if c := glucoseInMoles; a.code == c.test {
				factor := strconv.FormatFloat(1/c.factor, 'f', 3, 64)
				mapping = append(mapping, []string{a.code, c.unit, a.code, a.unit, factor})
			}
		}
	}

	if _, err := t.load(ctx, "tests", "tests.csv", url.Values{"reference": {"1"}}, encode(tests)); err != nil {
		return err
	}
	_, err := t.load(ctx, "labs_mapping", "mapping.csv", nil, encode(mapping))
	return err
}

func (t *Tour) load(ctx context.Context, table, name string, values url.Values, body []byte) (*client.Receipt, error) {
	receipt, err := t.Client.Load(ctx, client.Upload{
		Table: table, Name: name, Values: values,
		Open: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil },
	})
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", name, err)
	}
	return receipt, nil
}

// deliver sends all files and returns their receipts, in the order of Platform.Files.
func (t *Tour) deliver(ctx context.Context) ([]*client.Receipt, error) {
	receipts := make([]*client.Receipt, len(t.Platform.Files))
	if err := t.send(ctx, receipts, func(f File) bool { return !f.belated && !f.cut }); err != nil {
		return nil, err
	}

	// What has arrived so far is history. From here on, a file can be late.
	if err := t.put(ctx, "/expectations", map[string]any{
		"all_sources": true, "periods": map[string]string{"from": period(t.Platform.Months[0])}, "due_day": dueDay,
		"history_before": time.Now().UTC(),
	}); err != nil {
		return nil, err
	}
	if err := t.send(ctx, receipts, func(f File) bool { return f.belated }); err != nil {
		return nil, err
	}
	// In a small demo, chance could explain the size of the cut file.
	if err := t.put(ctx, "/checks", map[string]any{"rows_change": 0.5}); err != nil {
		return nil, err
	}
	return receipts, t.send(ctx, receipts, func(f File) bool { return f.cut })
}

// send loads the chosen files. Each hospital sends its months in order, so that each is checked against the one before.
func (t *Tour) send(ctx context.Context, receipts []*client.Receipt, chosen func(File) bool) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(senders)
	for _, h := range t.Platform.Hospitals {
		group.Go(func() (err error) {
			for i, f := range t.Platform.Files {
				if f.Hospital != h || !chosen(f) {
					continue
				}
				slot := url.Values{"source": {h.Code}, "period": {f.Period()}}
				if receipts[i], err = t.load(ctx, "labs", f.Name(), slot, f.CSV()); err != nil {
					return err
				}
				if receipts[i].State != receipt.StateHeld || f.cut {
					continue
				}
				// A changed unit holds its first file. The steward knows of it, and only the cut file still waits.
				if err := t.Client.ApproveIfHeld(ctx, receipts[i]); err != nil {
					return fmt.Errorf("approve %s: %w", f.Name(), err)
				}
				receipts[i].State = ""
			}
			return nil
		})
	}
	return group.Wait()
}
