package ingest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
)

// A file for a declared table gives the same rows and rejects, whether its unusual cells come first or after the head.
func TestLateNotationIsReadLikeAnEarlyOne(t *testing.T) {
	const header = "k;v;w;day;note\n"
	plain := numbered(0, 1500, "p%d;1.5;;2025-01-31;"+strings.Repeat("x", 1000))
	for name, c := range map[string]struct{ early, late, want string }{
		"thousands":                {"", "a;1,234.5;;;\nb;1,234;;;\n", `"b" "1234.000"`},
		"stray comma":              {"", "a;2,5;;;\nb;1.234;;;\nc;;;;;;\n", `"b" "1.234"`},
		"commas of another column": {"a;;1.234;;\n", "b;;2,5;;\n", `"a" "NULL" "1234.000"`},
		"local dates":              {"a;;;01/02/2025;\n", "b;;;03/17/2025;\n", `"2025-01-02"`},
		"spreadsheet marks":        {"", "'007;1;;;\"a \"\"b\"\"\"\n", `"007"`},
	} {
		if testing.Short() && c.early == "" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			load := func(r *rig, file, query string) *ingest.Receipt {
				r.create("t", []string{"k VARCHAR", "v DECIMAL(9,3)", "w DECIMAL(9,3)", "day DATE", "note VARCHAR"}, nil, nil)
				return r.approved(r.mustSend("t", header+file, "trailer=0&"+query))
			}
			first, spooled, streamed := newRig(t, 0), newRig(t, 0), newRig(t, 0)

			filler := strings.Repeat(plain[:strings.Index(plain, "\n")+1], 300)
			file := plain + c.early + filler + c.late
			want := load(spooled, file, "spool=1")
			streamed.sameAs(spooled, "t", load(streamed, file, ""), want)

			load(first, c.late+c.early+filler+plain, "header=1")
			rows := streamed.sorted("t")
			if !slices.Equal(rows, first.sorted("t")) {
				t.Error("the order changed the rows")
			}
			wantMention(t, rows[:2], c.want)
		})
	}
}

func TestLateCommasOutvoteEarlyPoints(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"k VARCHAR", "v DOUBLE"}, nil, nil)
	file := "k;v\na;1.5\nb;1.234\n" + strings.Repeat(strings.Repeat("c", 1000)+";\n", 1500) + strings.Repeat("d;2,5\n", 20)

	if got := r.mustSend("t", file, ""); got.Rejected != 2 || got.Columns[1].Max != "2.5" {
		t.Errorf("%d rejected, %+v", got.Rejected, got.Columns[1])
	}
}
