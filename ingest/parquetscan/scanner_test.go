package parquetscan_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/parquetscan"
)

// Each row group has other dictionaries.
func TestDictionariesGiveTheTextOfEachRow(t *testing.T) {
	type result struct {
		Serial int64    `parquet:"serial,dict"`
		Value  *float64 `parquet:"value,dict"`
		Group  int32    `parquet:"group,dict"`
		Unit   string   `parquet:"unit,dict"`
	}
	const groupRows = 40_000
	r := rand.New(rand.NewPCG(1, 1))
	var results []result
	var want []string
	for i := range 2*groupRows + 100 {
		row, value := result{Serial: int64(i), Group: int32(i / groupRows), Unit: fmt.Sprint("u", r.IntN(3))}, ""
		if r.IntN(5) > 0 {
			row.Value = new(float64(r.IntN(400)) + 0.25)
			value = strconv.FormatFloat(*row.Value, 'f', -1, 64)
		}
		results, want = append(results, row), append(want, fmt.Sprintf("%d,%s,%d,%s", i, value, row.Group, row.Unit))
	}
	var file bytes.Buffer
	if err := parquet.Write(&file, results, parquet.MaxRowsPerRowGroup(groupRows)); err != nil {
		t.Fatal(err)
	}

	s, err := parquetscan.Open(t.Context(), bytes.NewReader(file.Bytes()), int64(file.Len()))
	for chunk := new(csvscan.Chunk); err == nil; {
		if err = s.Next(chunk); err == nil && chunk.Columns[3].Dictionary == nil {
			t.Fatal("the units are not handed over as codes")
		}
		for i := range chunk.Records {
			if unit := chunk.Cell(&chunk.Records[i], 3); !strings.HasSuffix(want[i], string(unit)) {
				t.Fatalf("got the unit %s for %s", unit, want[i])
			}
		}
		for i := range chunk.Records {
			var cells [][]byte
			for _, field := range chunk.Row(&chunk.Records[i]) {
				cells = append(cells, chunk.Bytes(field))
			}
			if got := string(bytes.Join(cells, []byte(","))); got != want[0] {
				t.Fatalf("got %s, want %s", got, want[0])
			}
			want = want[1:]
		}
	}
	if !errors.Is(err, io.EOF) || len(want) > 0 {
		t.Errorf("%d rows are missing: %v", len(want), err)
	}
}

// A file of a few kilobytes must not become gigabytes when its rows are joined, whether or not its dictionary is small
// enough to be handed over.
func TestALongEntryShortensTheChunks(t *testing.T) {
	type result struct {
		Note string `parquet:"note,dict"`
		Unit string `parquet:"unit"`
	}
	for rows, size := range map[int]int{60: 100 << 10, 3: 5 << 20} {
		var file bytes.Buffer
		note := strings.Repeat("x", size)
		results := slices.Repeat([]result{{note, "g"}}, rows)
		err := parquet.Write(&file, results, parquet.SkipPageStatistics("note"), parquet.SkipPageBounds("note"))
		if err != nil {
			t.Fatal(err)
		}
		s, err := parquetscan.Open(t.Context(), bytes.NewReader(file.Bytes()), int64(file.Len()))
		for chunk := new(csvscan.Chunk); err == nil; rows -= len(chunk.Records) {
			err = s.Next(chunk)
			for i := range chunk.Records {
				if got := chunk.Raw(&chunk.Records[i]); string(got) != note+"g" || len(chunk.Data) > 2<<20+size {
					t.Fatalf("got a row of %d bytes in a chunk of %d", len(got), len(chunk.Data))
				}
			}
		}
		if !errors.Is(err, io.EOF) || rows != 0 {
			t.Errorf("%d rows are missing: %v", rows, err)
		}
	}
}
