package fragment_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timezone"
)

func TestAnotherZoneArchiveIsDeclined(t *testing.T) {
	instants := &fragment.Values{Types: []schema.Type{schema.TypeTimestamp}, Names: []string{"at"}}
	text := func(s string) expr.Expr { return &expr.Literal{Value: schema.TextValue(s)} }
	local, err := expr.NewCall("convert_tz",
		&expr.Column{Name: "at", Typ: schema.TypeTimestamp}, text("UTC"), text("America/Vancouver"))
	if err != nil {
		t.Fatal(err)
	}
	day, err := expr.NewCall("date", local)
	if err != nil {
		t.Fatal(err)
	}
	converted := &fragment.Project{Input: instants, Exprs: []expr.Expr{day}, Names: []string{"day"}}

	attached := sample(t).Stages[1]
	file := &fragment.Find[*fragment.Scan](attached.Root)[0].Segments[0]
	file.Location = schema.Reading{Zone: "America/Vancouver"}.Locate(file.Location)

	for name, c := range map[string]struct {
		fragment.Fragment
		namesZone bool
	}{
		"no zone":       {fragment.Fragment{Root: instants}, false},
		"UTC":           {fragment.Fragment{Root: instants, Zone: "UTC"}, false},
		"offset":        {fragment.Fragment{Root: instants, Zone: "-07:00"}, false},
		"request":       {fragment.Fragment{Root: instants, Zone: "America/Vancouver"}, true},
		"CONVERT_TZ":    {fragment.Fragment{Root: converted}, true},
		"attached file": {attached, true},
	} {
		sent, err := fragment.Append(nil, &c.Fragment)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := fragment.Decode(sent); err != nil {
			t.Errorf("%s: %v", name, err)
		}

		bare, hasArchive := bytes.CutSuffix(sent, []byte("\x05"+timezone.Version()))
		if hasArchive != c.namesZone {
			t.Errorf("%s: names the archive: %t", name, hasArchive)
		}
		if !hasArchive {
			continue
		}
		for _, other := range [][]byte{bare, slices.Concat(bare, []byte("\x052025c"))} {
			// Coordinators of every release retry an Unavailable task or job on another node.
			_, err := fragment.Decode(other)
			if errs.KindOf(err) != errs.Unavailable || !strings.Contains(err.Error(), "time zones") {
				t.Errorf("%s, from another archive: %v", name, err)
			}
		}
	}
}
