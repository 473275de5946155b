package contest

import (
	"bufio"
	"compress/gzip"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/http/client"
)

// The files of the cases.
const (
	monthCSV      = "month.csv"
	nextCSV       = "next.csv"
	yearCSV       = "year.csv"
	tenthCSV      = "tenth.csv"
	monthGzip     = "month.csv.gz"
	monthParquet  = "month.parquet"
	monthJSON     = "month.ndjson"
	monthFHIR     = "fhir.ndjson"
	sampleFHIR    = "sample.ndjson"
	tenthWorkbook = "tenth.xlsx"
)

// writeFiles makes the files of one hospital when they are first needed.
type writeFiles struct {
	dir      string
	rows     int64 // about so many in a month
	seed     uint64
	exporter *sizedPlatform // writes Parquet, JSON Lines and workbooks
}

// contents returns the generator of a file's rows, and the deliveries that it has.
func (f *writeFiles) contents(name string) (datagen.Laboratories, []datagen.Delivery) {
	labs := datagen.Laboratories{Results: f.rows * datagen.HistoryMonths, Sources: 1, Seed: f.seed}
	switch name {
	case nextCSV:
		return labs, []datagen.Delivery{{Month: 1}}
	case yearCSV:
		labs.Results = f.rows
		return labs, labs.Year()
	case tenthCSV, tenthWorkbook:
		labs.Results /= 10
	case sampleFHIR:
		labs.Results = smallMonthRows * datagen.HistoryMonths
	}
	return labs, []datagen.Delivery{{}}
}

// results counts the rows of a file that amend no other. The name may be empty.
func (f *writeFiles) results(name string) (n int64) {
	labs, deliveries := f.contents(name)
	for i := 0; name != "" && i < len(deliveries); i++ {
		n += labs.NewResults(deliveries[i])
	}
	return n
}

func (f *writeFiles) path(name string) string { return filepath.Join(f.dir, name) }

// make writes a file unless it exists.
func (f *writeFiles) make(ctx context.Context, name string) error {
	if _, err := os.Stat(f.path(name)); err == nil || name == "" {
		return nil
	}
	labs, deliveries := f.contents(name)
	asCSV := func(w io.Writer) error { return labs.WriteNewResults(w, deliveries...) }

	switch name {
	case nextCSV:
		return writeCSV(f.path(name), func(w io.Writer) error { return labs.WriteDelivery(w, deliveries[0]) })
	case monthGzip:
		return writeCSV(f.path(name), func(w io.Writer) error {
			packed := gzip.NewWriter(w)
			return errors.Join(asCSV(packed), packed.Close())
		})
	case monthFHIR, sampleFHIR:
		return writeCSV(f.path(name), func(w io.Writer) error { return writeObservations(w, asCSV) })
	case monthParquet, monthJSON:
		return f.export(ctx, monthCSV, name)
	case tenthWorkbook:
		return f.export(ctx, tenthCSV, name)
	}
	return writeCSV(f.path(name), asCSV)
}

// export has Assay write the rows of a CSV file, in their order, in the format that a name ends with.
func (f *writeFiles) export(ctx context.Context, from, to string) error {
	p := f.exporter
	if err := f.make(ctx, from); err != nil {
		return err
	}
	if err := p.send(ctx, p.administrator, createPlainTable("exported")); err != nil {
		return err
	}
	err := p.as(p.administrator, func(c *client.Client) error {
		if err := engine.Upload(ctx, c, "exported", f.path(from), nil); err != nil {
			return err
		}
		query := client.Statement{SQL: "SELECT * FROM exported ORDER BY result_id", Format: filepath.Ext(to)[1:]}
		return writeCSV(f.path(to), func(w io.Writer) error {
			_, err := c.Run(ctx, query, w)
			return err
		})
	})
	return errors.Join(err, p.send(ctx, p.administrator, statement("DROP TABLE exported")))
}

// writeObservations writes the rows of a delivery as a FHIR bulk export.
func writeObservations(w io.Writer, delivery csvWriter) error {
	text, into := io.Pipe()
	defer func() { _ = text.Close() }() // it never fails
	go func() { into.CloseWithError(delivery(into)) }()

	records, out := csv.NewReader(text), bufio.NewWriter(w)
	header, err := records.Read()
	for err == nil {
		var record []string
		if record, err = records.Read(); err != nil {
			break
		}
		cell := map[string]string{}
		for i, name := range header {
			cell[name] = record[i]
		}
		unit := fmt.Sprintf(`"unit":%q,"system":"http://unitsofmeasure.org","code":%[1]q`, cell["unit"])
		quantity := func(value string) string { return `{"value":` + value + "," + unit + "}" }
		instant := func(name string) string { return strings.Replace(cell[name], " ", "T", 1) + "Z" }
		if sign := cell["value__comparator"]; sign != "" {
			cell["value"] += `,"comparator":"` + sign + `"`
		}
		_, err = fmt.Fprintf(out, `{"resourceType":"Observation","id":%q,"status":"final",`+
			`"code":{"coding":[{"system":"http://loinc.org","code":%q}]},"subject":{"reference":"Patient/%s"},`+
			`"effectiveDateTime":%q,"issued":%q,"valueQuantity":%s,"referenceRange":[{"low":%s,"high":%s}]}`+"\n",
			cell["result_id"], cell["test"], cell["patient"], instant("taken"), instant("reported"),
			quantity(cell["value"]), quantity(cell["ref_low"]), quantity(cell["ref_high"]))
	}
	if err != io.EOF {
		return err
	}
	return out.Flush()
}
