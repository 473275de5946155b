package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

// bareValues returns stored cells of two units without them.
const bareValues = "SELECT value FROM labs WHERE test = 'GLU'"

// inDriver runs a statement as a client that shows no warnings.
func (s site) inDriver(sql string) error {
	_, err := s.try(planner.Request{SQL: sql, HidesWarnings: true})
	return err
}

func TestStrictWarnings(t *testing.T) {
	s := openQuietSite(t, nil).withResults().withUsers()
	sam := s.as("sam")
	s.must(sam.inDriver(bareValues))
	s.sql("ALTER ROLE steward WITH STRICT_WARNINGS ON")

	for range 2 { // the second time, the answer is in the cache
		s.expectCode(sam.inDriver(bareValues), "doubtful-answer")
		sam.expect(bareValues, sam.accepting().sql(bareValues).rows, "mixed-units")
	}
	s.expectCode(sam.inDriver("CREATE TABLE bare AS "+bareValues), "doubtful-answer")
	s.refuses("SELECT * FROM bare", "unknown-table")
	s.must(sam.inDriver("SELECT unit, value FROM labs WHERE test = 'GLU'"))
	s.must(sam.inDriver("EXPLAIN " + bareValues))
	s.must(s.as("ana").inDriver(bareValues))

	accepting := func(codes string) error {
		return sam.inDriver("SET STATEMENT assay_accept = '" + codes + "' FOR " + bareValues)
	}
	s.must(accepting("mixed-units"))
	s.expectCode(accepting("mixed_units"), "bad-variable")
	s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT", "ALTER TABLE labs ADD COLUMN value__text TEXT")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,>300,mg/dL\nP3,GLU,2+,mg/dL\n")
	s.expectCode(accepting("mixed-units, words-as-null"), "doubtful-answer")
	s.expectCode(accepting("mixed-units, limits-as-values"), "doubtful-answer")
	s.must(accepting("mixed-units, limits-as-values, words-as-null"))

	// Clients learn the columns with these.
	s.must(sam.inDriver("SELECT * FROM (" + mixedMean + ") AS q LIMIT 0"))
	s.must(sam.inDriver("SELECT * FROM (" + mixedMean + ") AS q WHERE (0 = 1)"))
	s.must(sam.inDriver("SELECT * FROM labs_standard"))

	s.sql("ALTER ROLE steward WITH STRICT_WARNINGS OFF")
	s.must(sam.inDriver(bareValues))
}

func TestStrictWarningsOfAStudy(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	spec.Members = []string{"dana", "ana"}
	s.as("dana").apply(spec)
	s.must(s.as("sam").approve())
	s.must(s.as("dana").inDriver(bareValues))

	spec.StrictWarnings = true // it needs no new approval
	s.as("dana").apply(spec)
	for range 2 {
		s.expectCode(s.as("dana").inDriver(bareValues), "doubtful-answer")
		s.as("dana").sql(bareValues)
	}
	s.expectCode(s.as("ana").in("g").inDriver(bareValues), "doubtful-answer")
	s.must(s.as("ana").inDriver(bareValues)) // with her own rights
}

func TestAllColumnsOfATable(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.must(s.as("sam").approve())
	for _, name := range []string{"labs", "labs_standard"} {
		ask := func(sql string) answer {
			t.Helper()
			a, err := s.as("dana").try(planner.Request{SQL: sql, Database: "study_g"})
			s.must(err)
			return a
		}
		got, want := ask("SELECT "+name+"__all.* FROM "+name+"__all"), ask("SELECT *, _source, _period, _subject FROM "+name)
		if got.header != want.header || got.rows != want.rows {
			t.Errorf("got %v\nwant %v", got, want)
		}
		if !strings.Contains(ask("DESCRIBE "+name+"__all").rows, "_subject") || strings.Contains(ask("DESCRIBE "+name).rows, "_subject") {
			t.Errorf("DESCRIBE does not agree with SELECT * of %s", name)
		}
	}

	s.sql("CREATE USER cy")
	s.as("cy").refuses("SELECT * FROM labs__all", "unknown-table")
	s.sql("GRANT SELECT (test) ON labs TO cy")
	s.as("cy").expect("SELECT DISTINCT * FROM labs__all WHERE test = 'GLU'", "GLU", "")
	s.sql("CREATE TABLE labs__all AS SELECT 7 AS n")
	s.expect("SELECT * FROM labs__all", "7", "")
}

func TestQuotientsThatMayMislead(t *testing.T) {
	s := openQuietSite(t, nil)
	s.warnsOf("other-dialect", map[string]bool{
		"SELECT TOP 1 ISNULL(NULL, 47) / 10": true,
		"SELECT TOP 1 47 / 10":               true,
		"SELECT '47'::INT / 10":              true,
		"SELECT TOP 1 1.0 * 47 / 10":         false,
		"SELECT 47 / 10, MEDIAN(1)":          false,
	})
}
