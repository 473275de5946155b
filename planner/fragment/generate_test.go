package fragment_test

import (
	"reflect"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestGenerateRoundTrips(t *testing.T) {
	want := &fragment.Generate{Input: &fragment.Values{}, Outer: true, Zone: "+01:00", Lenient: true, Calls: []tablefunc.Call{
		{Kind: tablefunc.Numbers, Type: schema.DecimalType(9, 2), Exclusive: true},
		{Kind: tablefunc.Times, Anchored: true},
		{
			Kind:    tablefunc.JSONTable,
			Levels:  []tablefunc.Level{{Path: "$"}, {Path: "$.a[*]"}, {Path: "$.b", Parent: 1}},
			Columns: []tablefunc.Column{{Name: "v", Path: "$.v", Level: 2, Required: true}, {Path: "$", Scalar: true}},
		},
	}}
	b, err := fragment.Append(nil, &fragment.Fragment{Root: want})
	if err != nil {
		t.Fatal(err)
	}

	f, err := fragment.Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	got := f.Root.(*fragment.Generate)
	if !reflect.DeepEqual(got.Fields(), want.Fields()) || !got.Outer || got.Zone != want.Zone || !got.Lenient {
		t.Errorf("got %+v", got)
	}
	for i, call := range want.Calls {
		if !call.Equal(got.Calls[i]) {
			t.Errorf("got %#v, want %#v", got.Calls[i], call)
		}
	}
	for n := range b {
		if _, err := fragment.Decode(b[:n]); errs.KindOf(err) != errs.Corrupt {
			t.Errorf("the first %d bytes gave %v", n, err)
		}
	}
}
