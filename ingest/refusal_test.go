package ingest_test

import (
	"regexp"
	"strings"
	"testing"
)

func TestTemplate(t *testing.T) {
	const file, template = "k,zip,dose\na,1010,2\n", "template=dose:DECIMAL(9,2),zip+VARCHAR"
	r := newRig(t, 0)
	first := r.mustSend("t", file, template)
	wantMention(t, first.Fixed, "k VARCHAR, zip VARCHAR, dose DECIMAL(9,2)", "retype")
	next := r.mustSend("t", "k,zip,dose\nb,01067,2.5\n", template+"&mode=append")
	if len(first.Warnings)+len(next.Warnings)+len(next.Fixed) > 0 {
		t.Error(first.Warnings, next.Warnings, next.Fixed)
	}
	r.wantRows("t", "a,1010,2.00|b,01067,2.50")

	r.mustSend("copy", file, "template=t")
	r.wantRows("copy", "a,1010,2.00")

	_, err := r.send("u", file, "template=nothing")
	_ = wantRefusal(t, err, "bad-template")
	if _, err = r.send("u", file, "template=k:DATE"); err == nil || r.table("u") != "none" {
		t.Errorf("a refused load left table %s: %v", r.table("u"), err)
	}
}

// The command that a refusal proposes must load the file.
func TestProposedCommand(t *testing.T) {
	for name, c := range map[string]struct {
		file, query, code, rows string
		mentions                []string
	}{
		"a problem behind another": {
			file: "patient_id,taken,value\nP1,01/03/2024,high\nP2,02/03/2024,2.5\n", query: "on_bad_row=reject_file",
			code: "bad-row", rows: "P2,2024-03-02,2.50", mentions: []string{`column "value"`, "max_rejects=1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 0)
			r.create("t", []string{"patient_id VARCHAR", "taken DATE", "value DECIMAL(6,2)"}, nil, []string{"taken"})
			_, err := r.send("t", c.file, "source=B&"+c.query)
			e := wantRefusal(t, err, c.code)
			wantMention(t, e, append(c.mentions, "assay load FILE --table t", "--source B")...)
			r.mustSend("t", c.file, regexp.MustCompile(`URL parameters: (\S+)`).FindStringSubmatch(e.Detail)[1])
			r.wantRows("t", c.rows)
		})
	}
}

func TestAnotherSpellingAddsNoColumn(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "k,creatinine\na,1\n", "source=A")
	wantMention(t, r.mustSend("t", "k,Kreatinin\nb,2\n", "source=B").Notes, "Kreatinin as creatinine")
	r.wantRows("t", "a,1|b,2")
}

func TestSmallFileAllowance(t *testing.T) {
	for _, c := range []struct {
		good, bad int
		query     string
		loads     bool
	}{{20, 1, "", true}, {20, 3, "", true}, {20, 4, "", false}, {2, 2, "", false}, {20, 1, "max_rejects=1%25", false}} {
		r := newRig(t, 0)
		r.create("t", []string{"k VARCHAR", "n INT"}, nil, nil)
		got, err := r.send("t", "k,n\n"+strings.Repeat("a,1\n", c.good)+strings.Repeat("a,x\n", c.bad), c.query)
		if (err == nil) != c.loads {
			t.Errorf("%+v: %v", c, err)
		} else if c.loads {
			wantMention(t, got.Warnings, "do not stop a file")
		}
	}
}

func TestAdviceThatChangesNoResultIsANote(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "k,site\na,x\n", "")
	for _, c := range []struct{ table, file, query, note string }{
		{"t", "k,site\nb,x\n", "template=k:DATE", "template= was ignored"},
		{"t", "k,site\nc,x\n", "member=a.csv", "member= was ignored"},
		{"t", "k,site\nd,x\n", "sheet=Results", "sheet= was ignored"},
		{"t", "k,site\ne,x\n", "source=x&source_column=site", "source_column= was ignored"},
		{"t", "key,site\nf,x\n", "columns=key:k&remember=1", "not remembered"},
		{"t", "k,site,ward\ng,x,north\n", "", `column "ward" is new`},
		{"old.name", "k\na\n", "", "does not name a database"},
	} {
		got := r.mustSend(c.table, c.file, "mode=append&"+c.query)
		wantMention(t, got.Notes, c.note)
		if strings.Contains(strings.Join(got.Warnings, "\n"), c.note) {
			t.Errorf("the warnings are %q", got.Warnings)
		}
	}
}
