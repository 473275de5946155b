package sqlparse

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// plain parses a statement without the bridge, as MySQL's grammar reads it; nil when it refuses the text.
func plain(t *testing.T, text string) Statement {
	t.Helper()
	parser, err := vt.New(vt.Options{MySQLServerVersion: "8.4.0"})
	if err != nil {
		t.Fatal(err)
	}
	s := &scanner{text: text, parser: parser}
	for _, step := range []func() error{s.scan, s.checkNesting, s.checkVerb, s.checkTraps} {
		if step() != nil {
			return nil
		}
	}
	tree, err := s.read()
	if err != nil {
		return nil
	}
	stmt, err := newConverter(s).statement(tree)
	if err != nil {
		return nil
	}
	return stmt
}

// sameMeaning holds that what MySQL's grammar takes means the same with the bridge, places included.
func sameMeaning(t *testing.T, text string) {
	t.Helper()
	want := plain(t, text)
	if want == nil || trapped(text) {
		return
	}
	got, err := Parse(text)
	if err != nil {
		t.Errorf("%s\n\twas taken without the bridge: %v", text, err)
	} else if !reflect.DeepEqual(got, want) {
		t.Errorf("%s\n\tmeans something else with the bridge", text)
	}
}

// trapped reports whether a statement has one of the forms that MySQL's grammar reads as an alias, as OR or, after EXPLAIN, as a table, and this package does not.
func trapped(text string) bool {
	up := strings.ToUpper(text)
	for _, w := range []string{"||", "QUALIFY", "FULL", "SQL:", "MINUS", "EXCEPT", "INTERSECT", "CUBE", "ROLLUP", "\"", "EXECUTE", "TOP", "FINAL", "PREWHERE", "TRY_CONVERT"} {
		if strings.Contains(up, w) {
			return true
		}
	}
	return overwritten.MatchString(up)
}

// overwritten matches a query in parentheses whose own clauses the grammar may replace with those behind it.
var overwritten = regexp.MustCompile(`(?s)\(.*(LIMIT|WITH).*\).*(ORDER|LIMIT)`)

// statements are those of the conformance scripts and of the planner's tests.
func statements(t testing.TB) []string {
	t.Helper()
	var out []string
	for _, pattern := range []string{"../testdata/sql/*.slt", "../testdata/*.txt", "testdata/bridge/*"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("no scripts %s: %v", pattern, err)
		}
		for _, f := range files {
			raw, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			for _, block := range strings.Split(string(raw), "\n\n") {
				if _, sql, ok := strings.Cut(block, "\n"); ok {
					sql, _, _ = strings.Cut(sql, "\n----")
					out = append(out, sql)
				}
			}
		}
	}
	return out
}

func TestSameMeaning(t *testing.T) {
	taken := 0
	for _, sql := range statements(t) {
		sameMeaning(t, sql)
		if plain(t, sql) != nil {
			taken++
		}
	}
	if taken < 1000 {
		t.Errorf("only %d statements were compared", taken)
	}
}

// FuzzBridge holds that no text makes the bridge panic, that errors point into the text, that the grammar's text stays linear in the
// statement's, and that nothing that MySQL's grammar takes changes its meaning.
func FuzzBridge(f *testing.F) {
	for i, sql := range statements(f) {
		if i%7 == 0 || !strings.HasPrefix(sql, "SELECT") {
			f.Add(sql, i%2 == 0)
		}
	}
	f.Fuzz(func(t *testing.T, text string, ansi bool) {
		parser, err := vt.New(vt.Options{MySQLServerVersion: "8.4.0"})
		if err != nil {
			t.Fatal(err)
		}
		s := &scanner{text: text, options: Options{AnsiQuotes: ansi}, parser: parser}
		if s.scan() == nil && s.checkNesting() == nil {
			if n := len(s.tokens); s.bridged() == nil && len(s.grammar) > len(text)+64*n {
				t.Fatalf("%d bytes and %d tokens became %d bytes", len(text), n, len(s.grammar))
			}
		}
		_, err = ParseWith(text, Options{AnsiQuotes: ansi})
		if e := errs.As(err); err != nil && (e == nil || e.Kind == errs.Internal || e.SQL != nil && (e.SQL.Offset < 0 || e.SQL.Offset+e.SQL.Length > len(text)+1)) {
			t.Fatalf("%v at %+v", err, e.SQL)
		}
		if !ansi {
			sameMeaning(t, text)
		}
	})
}
