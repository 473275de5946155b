package ingest_test

import (
	"cmp"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/storage/errs"
)

// Cells that follow a head of ASCII are read as in a small file, wherever they lie and whichever node converts them.
func TestLateCharsetIsReadLikeAnEarlyOne(t *testing.T) {
	const header, head, block = "v;note\n", 1 << 20, 256 << 10
	filler := func(size int) string {
		line := func(size int) string { return "9.5;" + strings.Repeat("x", size-5) + "\n" }
		return strings.Repeat(line(1000), size/1000-1) + line(1000+size%1000)
	}

	for seed, c := range []struct {
		name, first, last, charset, want string
		at                               int // the offset of the first cell; 0 for a random one
	}{
		{"umlauts", "M\xfcller", "\xb5g/l\n3.5;zw\xf6lf;surplus\n", "windows-1252", "Müller|µg/l", 0},
		{"damaged UTF-8", "M\xfcller", "Köln\n", "utf-8", "Köln", 0},
		{"last byte of the head", "\xfcber", "b\n", "windows-1252", "über|b", head - 1},
		{"first byte after it", "Caf\xe9", "b\n", "windows-1252", "Café|b", head - 3},
		{"last byte of the file", "a", "Caf\xe9", "windows-1252", "a|Café", 0},
		{"split UTF-8", "€", "M\xfcller\n", "utf-8", "€", head - 1},
		{"one odd word", "M\xfcller K\xf6ln Gr\xfcn B\xe4r S\xfcd", "a\xa7b\n", "windows-1252", "Müller Köln Grün Bär Süd|a§b", 0},
		{"late notation too", "M\xfcller", "b\n1,234.5;\xb5\n", "windows-1252", "Müller|µ|b", 0},
	} {
		if testing.Short() && seed > 1 {
			break
		}
		t.Run(c.name, func(t *testing.T) {
			load := func(r *rig, file, query string) *ingest.Receipt {
				r.create("t", []string{"v DECIMAL(9,1)", "note VARCHAR"}, nil, nil)
				receipt := r.mustSend("t", header+file, "trailer=0&"+query)

				rows := slices.DeleteFunc(r.rows("t"), func(row []string) bool { return row[0] == "9.5" })
				slices.SortFunc(rows, slices.Compare)
				var notes []string
				for _, row := range rows {
					notes = append(notes, row[1])
				}
				if got := strings.Join(notes, "|"); got != c.want || receipt.Dialect.Charset != c.charset {
					t.Errorf("%d bytes with %q: %s in %s", len(file), query, got, receipt.Dialect.Charset)
				}
				if left := must(filepath.Glob(filepath.Join(r.dir, "ingest", "spool-*"))); len(left) > 0 {
					t.Errorf("left behind: %s", left)
				}
				return receipt
			}

			random := rand.New(rand.NewPCG(uint64(seed), 1))
			at := cmp.Or(c.at, head+random.IntN(block))
			first, last := "1.5;"+c.first+"\n", "2.5;"+c.last
			file := filler(at-len(header+"1.5;")) + first + filler(block+random.IntN(head)) + last
			load(newRig(t, 0), filler(9000)+first+last, "")

			spooled, streamed, distributed, crew := newRig(t, 0), newRig(t, 0), newRig(t, 0), newCrew(t, "b")
			distributed.distributing(crew, func(cfg *ingest.Config) { cfg.RunBytes = 4 * head })
			want := load(spooled, file, "spool=1")
			streamed.sameAs(spooled, "t", load(streamed, file, ""), want)
			distributed.sameAs(spooled, "t", load(distributed, file, ""), want)
			crew.helping.Wait()
			if crew.parts.Load() == 0 {
				t.Error("nothing was converted elsewhere")
			}
		})
	}
}

func TestLateCodePageIsRefusedLikeAnEarlyOne(t *testing.T) {
	const russian = "1.5;\xe3\xeb\xfe\xea\xee\xe7\xe0 \xea\xf0\xee\xe2\xfc\n2.5;\xed\xe0\xf2\xf0\xe8\xe9\n"
	for _, lines := range []int{10, 200_000} {
		for _, query := range []string{"", "spool=1"} {
			r := newRig(t, 0)
			r.create("t", []string{"v DECIMAL(9,1)", "note VARCHAR"}, nil, nil)
			_, err := r.send("t", "v;note\n"+strings.Repeat("9.5;ascii\n", lines)+russian, query)
			if e := errs.As(err); e == nil || e.Code != "unknown-charset" || !strings.Contains(e.Hint, "1251") {
				t.Errorf("after %d lines, with %q: %v", lines, query, err)
			}
		}
	}
}
