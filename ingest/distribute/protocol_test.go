package distribute

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files")

// golden compares got with the bytes that earlier releases wrote.
func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *rewrite {
		if err := os.WriteFile(path, []byte(hex.EncodeToString(got)+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if want := strings.TrimSpace(string(text)); hex.EncodeToString(got) != want {
		t.Errorf("%s is %x, want %s", name, got, want)
	}
}

// sampleRequest returns a spec that sets every field, followed by two spans.
func sampleRequest(t testing.TB) []byte {
	pattern, err := timefmt.Compile("%d.%m.%Y")
	if err != nil {
		t.Fatal(err)
	}

	def := &schema.Table{
		ID: 7, Name: "labs", Version: 3, Codec: schema.CodecZstd, NextColumn: 4, SortBy: []uint32{2}, Inferred: true,
		Columns: []schema.Column{
			{ID: 1, Name: "day", Type: schema.TypeDate},
			{ID: 2, Name: "value", Type: schema.DecimalType(18, 2)},
			{ID: 3, Name: "new", Type: schema.TypeVarchar},
		},
		PartitionBy: []schema.Transform{{Kind: schema.Month, Column: 1}},
	}
	header := true
	file := &dialect.File{
		Dialect: dialect.Dialect{
			Charset: "utf-8", Delimiter: ";", Quote: `"`, Escape: `"`, Header: &header, Null: []string{"NA"},
			Decimal: ",", Thousands: ".",
		},
		Width: 2, DecimalDeclared: true, TrailingDelimiter: true, Limits: dialect.Limits{}.WithDefaults(),
	}
	target := &infer.Target{Table: def, Fields: []int{0, 1, -1}, Forms: []convert.Form{{Date: pattern}, {}, {}}}
	b, err := encodeSpec(&Load{
		Delivery: schema.ID{1, 2, 3}, Source: "H1", Period: "2025-01", File: file, Target: target, Speculative: true,
	})
	if err != nil {
		t.Fatal(err)
	}

	first, second := "01.02.2025;1.200,50;\r\n\r\n02.02.2025;\"7\";\r\n", "03.02.2025;x;"
	b = append(append(b, spanHeader(len(first), 300, 12)...), first...)
	return append(append(append(b, spanHeader(len(second), 70_000, 900)...), second...), endOfSpans)
}

func TestRequestFormat(t *testing.T) {
	raw := sampleRequest(t)
	golden(t, "share-work-v3.hex", raw)
	in := bufio.NewReader(bytes.NewReader(raw))
	o, err := readSpec(in)
	if err != nil {
		t.Fatal(err)
	}

	file, target, err := o.open(in)
	if err != nil {
		t.Fatal(err)
	}
	if len(target.Forms) != 3 || target.Forms[0].Date == nil || target.Table.PartitionBy[0].Kind != schema.Month ||
		!o.Infer || o.Delivery != (schema.ID{1, 2, 3}) {
		t.Errorf("the order became %+v", o)
	}

	var at [][2]int64
	for {
		var c csvscan.Chunk
		if err := file.Scanner.Next(&c); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		for _, r := range c.Records {
			at = append(at, [2]int64{r.Offset, r.Line})
		}
	}

	if want := [][2]int64{{300, 12}, {324, 14}, {70_000, 900}}; !reflect.DeepEqual(at, want) {
		t.Errorf("records at %v, want %v", at, want)
	}
}

func sampleResult() *result {
	return &result{
		Records: 3, Span: 57, Rows: 2, Hashes: []schema.ColumnHash{{Lo: 1, Hi: 2}}, Nulls: []int64{1},
		Codes: [][]string{{"a"}, {}, nil},
		Rejects: reject.Summary{
			Count: 1, Bytes: 13, Lines: 1, First: []reject.Record{
				{Line: 9, ByteOffset: 70, Column: "c", Reason: "r", Raw: "x"},
			}, Problems: reject.Problems{
				Kinds: []reject.Problem{{Column: "c", Reason: "r", Count: 1, Lines: []int64{9}}},
			},
		},
		Written: []wireSegment{
			{
				Partition: []wireValue{{Type: schema.TypeInt32, Int: 24_301}, {Type: schema.TypeVarchar, Null: true}},
				Stats:     []byte{1, 2},
			},
		},
		Evidence: infer.Partial{Fields: []convert.Evidence{{Whole: 3}, {Sieved: true}}, InvalidUTF8: 1},
	}
}

func TestResponseFormat(t *testing.T) {
	var b bytes.Buffer
	b.WriteByte(protocolVersion)
	a := &responseWriter{w: &b}
	id := schema.ID{5}
	if err := errors.Join(a.section(sectionHeartbeat, 0, nil, nil),
		a.section(sectionSegment, 19, id[:], strings.NewReader("abc")), a.result(sampleResult())); err != nil {
		t.Fatal(err)
	}
	if _, err := (&responseWriter{w: &b}).Write([]byte("rejects")); err != nil {
		// a new writer: nothing may follow a result
		t.Fatal(err)
	}

	golden(t, "share-answer-v3.hex", b.Bytes())
	text := b.Bytes()[len("\x01a\x00s\x13")+19+1:]
	body, err := readSized(bufio.NewReader(bytes.NewReader(text)), maxResultBytes)
	if err != nil {
		t.Fatal(err)
	}

	p, err := decodeResult(body, 2)
	if err != nil {
		t.Fatal(err)
	}

	want := storage.Written{
		Partition: []schema.Value{schema.IntValue(schema.TypeInt32, 24_301), schema.NullValue(schema.TypeVarchar)},
		Stats:     []byte{1, 2},
	}
	if len(p.written) != 1 || !reflect.DeepEqual(p.written[0], want) ||
		!reflect.DeepEqual(p.Rejects, sampleResult().Rejects) || !reflect.DeepEqual(p.Codes, sampleResult().Codes) {
		t.Errorf("the part became %+v", p)
	}
	if _, err := decodeResult(body, 1); !errs.Is(err, errs.Corrupt) {
		t.Errorf("a field that is none: %v", err)
	}
}

// FuzzRequest converts arbitrary requests, without a store.
func FuzzRequest(f *testing.F) {
	f.Add(sampleRequest(f))
	f.Fuzz(func(t *testing.T, raw []byte) {
		task, err := readTask(bytes.NewReader(raw))
		if err != nil {
			return
		}
		task.start(t.Context(), rows.Debug{})
		defer task.reader.Close()
		for {
			if chunk, _ := task.reader.Next(); chunk == nil {
				return
			}
		}
	})
}

func FuzzResponse(f *testing.F) {
	var b bytes.Buffer
	b.WriteByte(protocolVersion)
	if err := errors.Join((&responseWriter{w: &b}).result(sampleResult())); err != nil {
		f.Fatal(err)
	}

	f.Add(b.Bytes())
	f.Add([]byte("\x01a\x00r\x03abcs\x13"))
	store, err := storage.Open(storage.Config{Dir: f.TempDir()})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = store.Close(context.Background()) })
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, raw []byte) {
		d, err := store.Begin(t.Context(), schema.NewID(), &schema.Table{
			ID: 1, Columns: []schema.Column{{ID: 1, Name: "a", Type: schema.TypeInt64}},
		}, storage.DraftOptions{})
		if err != nil {
			t.Fatal(err)
		}
		defer d.Abort()

		d.ExpectRemote()
		s := &Coordinator{
			load: Load{Draft: d, File: &dialect.File{Width: 2}},
			cfg:  Config{Local: &Worker{Sort: sink.Config{TempDir: dir}}},
		}
		p, err := s.receive(t.Context(), bytes.NewReader(raw))
		if err != nil {
			return
		}
		defer p.remove()

		if err := p.check(&run{records: p.Records, span: p.Span}, 1); err == nil {
			_ = d.Adopt(p.written, p.files) // it may refuse
		}
	})
}

// A worker may spend seconds removing its files after the result, and must send no heartbeat meanwhile.
func TestNothingFollowsTheResult(t *testing.T) {
	var sent bytes.Buffer
	a := &responseWriter{w: &sent}
	if err := errors.Join(a.section(sectionHeartbeat, 0, nil, nil), a.result(&result{})); err != nil {
		t.Fatal(err)
	}
	whole := sent.Len()
	if err := a.section(sectionHeartbeat, 0, nil, nil); err == nil || sent.Len() != whole {
		t.Errorf("%d bytes follow the part: %v", sent.Len()-whole, err)
	}
}

// Earlier versions read cells by other rules, so their nodes must not share a load with ours.
func TestEarlierVersionsAreRefused(t *testing.T) {
	for _, version := range []string{"v1", "v2"} {
		text, err := os.ReadFile("testdata/share-work-" + version + ".hex")
		if err != nil {
			t.Fatal(err)
		}
		_, err = readSpec(bufio.NewReader(hex.NewDecoder(bytes.NewReader(text))))
		if e := errs.As(err); e == nil || e.Code != "other-version" {
			t.Errorf("got %v, want other-version", err)
		}
	}
}
