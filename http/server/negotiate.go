package server

import (
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/storage/errs"
)

// formatOfMedia maps a media type in an Accept header to a result format.
func formatOfMedia(name string) (encode.Format, bool) {
	switch name {
	case "application/json", "application/*", "*/*", "text/*":
		return encode.JSON, true
	case "application/x-ndjson", "application/jsonl", "application/x-jsonlines":
		return encode.NDJSON, true
	case "text/csv":
		return encode.CSV, true
	case "text/tab-separated-values":
		return encode.TSV, true
	case "application/vnd.apache.arrow.stream":
		return encode.Arrow, true
	case "application/vnd.apache.parquet", "application/x-parquet":
		return encode.Parquet, true
	case encode.Feather.ContentType():
		return encode.Feather, true
	case encode.XLSX.ContentType():
		return encode.XLSX, true
	case "text/plain":
		return encode.Table, true
	}
	return "", false
}

// negotiateFormat picks the result format: format= if given, else the best match in Accept, else JSON. An Accept header
// with no supported type, such as a browser's, also gets JSON.
func negotiateFormat(r *http.Request, q *urlParams) (encode.Format, error) {
	if v := q.text("format"); v != "" {
		for _, f := range encode.Formats() {
			if string(f) == v {
				return f, nil
			}
		}
		return "", errs.New(errs.Invalid, "bad-format", "format=%q is not supported", v).
			WithHint("use json, ndjson, csv, tsv, arrow, parquet, feather, xlsx or table")
	}

	best, bestQ := encode.JSON, 0.0
	for part := range strings.SplitSeq(r.Header.Get("Accept"), ",") {
		name, params, err := mime.ParseMediaType(part)
		if err != nil {
			continue
		}
		weight := 1.0
		if v, ok := params["q"]; ok {
			weight, _ = strconv.ParseFloat(v, 64)
		}
		if f, ok := formatOfMedia(name); ok && weight > bestQ {
			best, bestQ = f, weight
		}
	}
	return best, nil
}

// disposition returns the Content-Disposition of a download, replacing characters that are unsafe in headers or file
// names.
func disposition(name string, f encode.Format) string {
	clean := strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || strings.ContainsRune(`/\:*?"<>|`, r) {
			return '_'
		}
		return r
	}, name)
	clean = strings.TrimLeft(clean, ".")
	if !strings.HasSuffix(clean, f.Extension()) {
		clean += f.Extension()
	}
	return mime.FormatMediaType("attachment", map[string]string{"filename": clean})
}
