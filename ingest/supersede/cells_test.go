package supersede

import "testing"

func TestWhichKeysAreEqual(t *testing.T) {
	for _, c := range []struct{ a, b, collation, want string }{
		{"R1", " R1  ", "", "equal"},
		{"R1", "r1", "", "different"},
		{"R1", "r1", "utf8mb4_general_ci", "equal"},
		{"7", "007", "", "different"},
		{"a,b", "a , b", "", "equal"},
		{"ab,c", "a,bc", "", "different"},
		{"NULL", " ", "", "missing"},
		{"a,NULL", ",b", "", "missing"},
	} {
		table, rows := resultsTable(), batchOf(c.a, c.b)
		table.Columns[0].Collation = c.collation
		table.Key.SetColumnIDs([]uint32{1, 2}[:len(rows.Cols)])
		hasher := newKeyHasher(table)
		a, b := hasher.hash(rows.Cols, 0), hasher.hash(rows.Cols, 1)
		if (a != b) != (c.want == "different") || isMissing(a) != (c.want == "missing") {
			t.Errorf("%q and %q are not %s", c.a, c.b, c.want)
		}
	}
}

func TestWhichStatusWithdraws(t *testing.T) {
	s := statusOf(resultsTable())
	for cell, want := range map[string]bool{"X": true, " x ": true, "XX": false, "F": false, "": false, "NULL": false} {
		if got := s.withdraws(batchOf("R1,P1,1,"+cell).Cols, 1); got[0] != want {
			t.Errorf("%q withdraws: %t", cell, got[0])
		}
	}
}

func TestWhichNewKeySeparatesVersions(t *testing.T) {
	former := resultsTable()
	former.Key.SetColumnIDs([]uint32{1, 2})
	for _, c := range []struct {
		columns, collation string
		want               bool
	}{
		{"[2,1]", "", false}, {"[1]", "", false}, {"[1,2,3]", "", true}, {"", "", true}, {"[1,2]", "utf8mb4_general_ci", true},
	} {
		next := resultsTable()
		next.Key.Columns, next.Columns[0].Collation = c.columns, c.collation
		if separates(former, next) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
