package remote

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"flag"
	"io"
	"net/http/httptest"
	"os"
	"reflect"
	"testing"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

var rewrite = flag.Bool("rewrite", false, "write the golden file anew")

var fields = []batch.Field{{Name: "n", Type: schema.TypeInt64}}

// sample builds a successful response and a failing one.
func sample(t testing.TB) (whole, failed []byte) {
	t.Helper()
	col := batch.NewBuilder(schema.TypeInt64, 2)
	col.Int64(7)
	col.Null()
	rows := &batch.Batch{Len: 2, Cols: []*batch.Vector{col.Finish()}}
	for i, end := range []func(*sectionWriter) error{
		func(a *sectionWriter) error {
			return a.writeSummary(summary{Stats: stats(), Left: scatter.BufferSize{Rows: 5, Bytes: 99}})
		},
		func(a *sectionWriter) error { return a.writeFailure(lost()) },
	} {
		w := httptest.NewRecorder()
		a := newSectionWriter(w, fields, nil)
		if err := errors.Join(a.writeBatch(rows), end(a)); err != nil {
			t.Fatal(err)
		}
		a.close()
		if i == 0 {
			whole = w.Body.Bytes()
		} else {
			failed = w.Body.Bytes()
		}
	}
	return whole, failed
}

func stats() *operator.Stats {
	return &operator.Stats{Name: "Scan", Node: "n2", Rows: 2, Scan: &scan.Stats{RowsScanned: 3}}
}

func lost() error {
	return &scatter.LostError{
		Output: schema.ID{1}, Err: errs.New(errs.Unavailable, "rows-lost", "node n3 is gone").WithHint("wait"),
	}
}

func reader(b []byte) *stream {
	s := &stream{node: "n2", fields: fields, in: bufio.NewReader(bytes.NewReader(b)), idleTimeout: defaultIdleTimeout}
	s.ctx, s.cancel = context.WithCancelCause(context.Background())
	s.frames = batch.NewFrameReader(s.in, fields)
	return s
}

// TestGolden pins the response encoding and decodes it.
func TestGolden(t *testing.T) {
	whole, failed := sample(t)
	const path = "testdata/answer-v1.hex"
	got := hex.EncodeToString(whole) + "\n" + hex.EncodeToString(failed) + "\n"
	if *rewrite {
		if err := errors.Join(os.MkdirAll("testdata", 0o755), os.WriteFile(path, []byte(got), 0o644)); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(path)
	if err != nil || string(want) != got {
		t.Fatalf("the answer of version 1 changed (%v):\n got %s\nwant %s", err, got, want)
	}

	s := reader(whole[1:])
	defer s.cancel(nil)
	if b, err := s.Next(t.Context()); err != nil || b.Len != 2 || b.Cols[0].Int64(0) != 7 || !b.Cols[0].IsNull(1) {
		t.Fatalf("%+v, %v", b, err)
	}
	if b, err := s.Next(t.Context()); err != nil || b != nil || s.Buffered().Rows != 5 ||
		!reflect.DeepEqual(s.Stats(), stats()) {
		t.Fatalf("%+v, %v, %+v, %+v", b, err, s.Buffered(), s.Stats())
	}

	f := reader(failed[1:])
	defer f.cancel(nil)
	if _, err := f.Next(t.Context()); err != nil {
		t.Fatal(err)
	}

	_, err = f.Next(t.Context())
	var gone *scatter.LostError
	if e := errs.As(err); !errors.As(err, &gone) || gone.Output != (schema.ID{1}) || e.Kind != errs.Unavailable ||
		e.Code != "rows-lost" || err.Error() != lost().Error() {
		t.Fatalf("%+v", err)
	}
}

// TestTruncatedResponse checks that every truncation of a response is detected.
func TestTruncatedResponse(t *testing.T) {
	whole, _ := sample(t)
	for n := 1; n < len(whole); n++ {
		if _, err := drain(reader(whole[1:n])); errs.KindOf(err) != errs.Unavailable &&
			errs.KindOf(err) != errs.Corrupt {
			t.Fatalf("%d of %d bytes: %v", n, len(whole), err)
		}
	}
}

func drain(s *stream) (rows int, err error) {
	defer s.cancel(nil)
	for {
		b, err := s.Next(s.ctx)
		if b == nil || err != nil {
			return rows, err
		}
		rows += b.Len
	}
}

// FuzzAnswer feeds the reader anything: an error or rows, never a panic.
func FuzzAnswer(f *testing.F) {
	whole, failed := sample(f)
	f.Add(whole[1:])
	f.Add(failed[1:])
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, err := drain(reader(b)); errors.Is(err, io.EOF) {
			t.Fatalf("a bare end: %v", err)
		}
	})
}
