package server

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/encode"
)

// resultFile encodes a result for the cache of downloads.
type resultFile struct {
	format   encode.Format
	options  encode.Options
	encoding string // the Content-Encoding, if any
}

func newResultFile(r *http.Request, res *planner.Result, f encode.Format, tempDir string) resultFile {
	file := resultFile{format: f, options: encode.Options{
		Zone: res.Zone, TempDir: tempDir, Defuse: paramsOf(r).text("download") != "",
		Doubles: paramsOf(r).flag("doubles"),
	}}
	// Whoever asks for the length or a range means the plain bytes.
	if !f.ServedAsFile(r.Method) && r.Method == http.MethodGet && r.Header.Get("Range") == "" {
		file.encoding = acceptedEncoding(r.Header.Get("Accept-Encoding"))
	}
	return file
}

// divertedWriter is a response whose body goes elsewhere.
type divertedWriter struct {
	http.ResponseWriter
	body io.Writer
}

func (w divertedWriter) Write(p []byte) (int, error) { return w.body.Write(p) }

// write encodes the result to w, and returns the headers that belong to the file.
func (f resultFile) write(ctx context.Context, w http.ResponseWriter, res *planner.Result) (http.Header, error) {
	first, err := res.Next(ctx)
	if err != nil {
		return nil, err
	}
	body, err := compressTo(w, f.encoding)
	if err != nil {
		return nil, err
	}

	// An equal time would show that a file was reused, and so that no hidden row has changed.
	f.options.NoElapsed = res.Withheld

	// JSON ends with statistics, which differ from run to run. Its ETag is weak, and stops at the last row.
	out, sum := io.Writer(body), sha256.New()
	if f.format == encode.JSON {
		out = io.MultiWriter(body, sum)
	}
	var rowsSum []byte
	rows, err := encode.CopyRows(ctx, out, res, first, f.format, f.options, func() error {
		rowsSum = sum.Sum(rowsSum[:0])
		return nil
	})
	if err != nil {
		return nil, err
	}

	late := http.Header{"Vary": slices.Clone(w.Header()["Vary"])}
	if f.encoding != "" {
		late.Set("Content-Encoding", f.encoding)
	}
	setTotals(late, res, rows)
	setWarnings(late, res.Warnings)
	if f.format == encode.JSON {
		tag := sha256.Sum256(api.MustMarshal([]any{res.Fields, rowsSum, res.Warnings}))
		late.Set("ETag", fmt.Sprintf(`W/"%x"`, tag[:16]))
	}
	return late, body.Close()
}
