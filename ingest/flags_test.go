package ingest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/measure"
)

func newFlagRig(t *testing.T) *rig {
	r := newRig(t, 0)
	r.create("t", []string{
		"test VARCHAR", "v DECIMAL(18,2)", "v__text VARCHAR", "volume DECIMAL(18,1)", "volume__text VARCHAR",
	}, nil, nil)
	r.declare("t", measure.Columns{Test: "test", Value: "v"})
	return r
}

func TestFlagsProveSeparatorAndType(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "k;v\na;4\n", "source=A&period=2025-01")
	rec := r.mustSend("t", "k;v\nb;5,95 H\nc;<0,5 L\nd;1,234*\ne;7\n", "source=B&flags=cut")
	r.wantRows("t", "a,4.000,NULL|b,5.950,NULL|c,0.500,<|d,1.234,NULL|e,7.000,NULL")
	if notes := strings.Join(rec.Notes, "\n"); !strings.Contains(notes, "3 numbers with a flag") {
		t.Errorf("notes: %s", notes)
	}

	if rec := r.mustSend("t", "k;v\nf;6,5 H\n", "source=B&period=2025-02"); !rec.Dialect.CutFlags {
		t.Error("the source's record lacks the option")
	}
}

func TestFlagsAreCutOnlyInTheValue(t *testing.T) {
	for name, c := range map[string][2]string{
		"header":   {"volume,test,v\n2 L,K,5.9 H\n1.5,K,4.1\n", ""},
		"position": {"K,5.9 H,,2 L,\nK,4.1,,1.5,\n", "&header=0"},
		"JSON":     {`{"volume":"2 L","test":"K","v":"5.9 H"}` + "\n" + `{"volume":1.5,"test":"K","v":4.1}` + "\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newFlagRig(t)
			if name == "position" { // the file fills the companions itself, so 2 L is rejected
				rec := r.mustSend("t", c[0]+"K,6.1 H,,1.5,\n", "flags=cut&max_rejects=1"+c[1])
				if rec.Rejected != 1 {
					t.Errorf("%d rejected", rec.Rejected)
				}
				return
			}
			rec := r.mustSend("t", c[0], "flags=cut"+c[1])
			r.wantRows("t", "K,4.10,NULL,1.5,NULL|K,5.90,NULL,NULL,2 L")
			said := fmt.Sprint(rec.Notes, rec.Warnings)
			if strings.Count(said, "1 number with a flag") != 1 || strings.Count(said, "without a number") != 1 {
				t.Errorf("remarks: %s", said)
			}
		})
	}
}

func TestFlagsAreCutInEveryTableOfResults(t *testing.T) {
	r := newFlagRig(t)
	r.mustSend("t", "test,v,volume\nK,5.9 H,1.5\n", "")
	r.wantRows("t", "K,5.90,NULL,1.5,NULL")
}

func TestFlagsStayWordsOnRequest(t *testing.T) {
	r := newFlagRig(t)
	rec := r.approved(r.mustSend("t", "test,v,volume\nK,4.1,1.5\nK,5.9 H,2 L\n", "flags=keep"))
	r.wantRows("t", "K,4.10,NULL,1.5,NULL|K,NULL,5.9 H,NULL,2 L")
	if said := fmt.Sprint(rec.Warnings); strings.Count(said, "flags=cut") != 1 {
		t.Errorf("warnings: %s", said)
	}
}
