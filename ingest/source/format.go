package source

import (
	"bytes"
	"mime"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Format is the file format of a decoded upload.
type Format string

// Supported formats.
const (
	CSV       Format = "csv"
	JSONLines Format = "jsonl"
	Parquet   Format = "parquet"

	// Containers, which package unpack resolves to one of the above.
	XLSX Format = "xlsx"
	Zip  Format = "zip"
)

// formatBytes is the length of the prefix used for format detection.
const formatBytes = 4 << 10

// ParseFormat parses a declared format. An empty result means auto-detect.
func ParseFormat(s string) (Format, error) {
	switch format := Format(strings.ToLower(s)); format {
	case "", "auto":
		return "", nil
	case "ndjson", "jsonlines":
		return JSONLines, nil
	case CSV, JSONLines, Parquet, XLSX, Zip:
		return format, nil
	}
	return "", errs.New(errs.Invalid, "bad-parameter", "unknown format %q", s).
		WithHint("use csv, jsonl, parquet, xlsx or zip, or omit it")
}

// FormatOfType returns the format that a Content-Type declares. CSV types are ignored, because clients send them
// regardless of the content.
func FormatOfType(contentType string) Format {
	kind, _, err := mime.ParseMediaType(contentType)
	if err != nil {
		return ""
	}
	switch kind {
	case "application/x-ndjson", "application/ndjson", "application/jsonl", "application/x-jsonlines",
		"application/jsonlines", "application/fhir+ndjson":
		return JSONLines
	case "application/vnd.apache.parquet", "application/x-parquet", "application/parquet":
		return Parquet
	}
	return ""
}

// detectFormat infers the format from a prefix. JSON other than JSON Lines gets a specific error, since parsing it as
// CSV would produce thousands of rejects.
func detectFormat(head []byte) (Format, error) {
	if bytes.HasPrefix(head, []byte("PAR1")) && len(head) > 4 {
		return Parquet, nil
	}
	for _, f := range lateMagics {
		if bytes.HasPrefix(head[min(f.offset, len(head)):], []byte(f.magic)) {
			return "", unsupportedError(f.what)
		}
	}
	if c, n := detectBOM(head); n > 0 {
		if head = head[n:]; isUTF16(c) {
			head = bytes.ReplaceAll(head, []byte{0}, nil)
		}
	} else if unmarkedUTF16(head) != "" {
		if err := checkDocument(bytes.ReplaceAll(head, []byte{0}, nil)); err != nil {
			return "", err
		}
	}

	head = bytes.TrimLeft(head, " \t\r\n")
	if len(head) == 0 {
		return CSV, nil
	}

	// Text may have control characters, even as its delimiter, but it has others too. Ctrl-Z ends an empty DOS file.
	if head[0] != 0x1a && !slices.ContainsFunc(head, func(c byte) bool { return c > ' ' && c != 0x7f }) {
		return "", unsupportedError("binary data")
	}
	if err := checkDocument(head); err != nil {
		return "", err
	}

	rest := bytes.TrimLeft(head[1:], " \t")
	switch next := bytes.TrimLeft(rest, "\r\n"); {
	case head[0] == '{' && len(rest) > 0 && (rest[0] == '"' || rest[0] == '}'):
		return JSONLines, nil
	case head[0] == '{' && len(next) > 0 && len(next) < len(rest) && next[0] != '{':
		return "", notJSONLinesError("a multi-line object")
	case head[0] == '[' && len(next) > 0 && (next[0] == '{' || len(next) < len(rest) && next[0] == ' '):
		return "", notJSONLinesError("an array")
	}
	return CSV, nil
}

func notJSONLinesError(what string) error {
	return errs.New(errs.MediaType, "not-json-lines", "the upload is a JSON document (%s), not JSON Lines", what).
		WithHint("write one object per line, as jq -c '.[]' does; if the file is CSV, set format=csv")
}
