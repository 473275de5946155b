package naming_test

import (
	"testing"

	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/storage/schema"
)

// openReader returns somebody without rights, the table labs with the subject patient, and the table wards.
func openReader(t *testing.T) naming.Reader {
	log := catalogtest.New()
	for name, columns := range map[string][]string{"labs": {"patient", "test", "value"}, "wards": {"patient", "ward"}} {
		table := schema.Table{Name: name, Codec: schema.CodecNone}
		for i, column := range columns {
			table.Columns = append(table.Columns, schema.Column{ID: uint32(i + 1), Name: column, Type: schema.TypeVarchar})
		}
		if name == "labs" {
			table.Subject = schema.Subject{Column: 1}
		}
		if _, err := log.Propose(t.Context(), &catalog.PutTable{Table: table}); err != nil {
			t.Fatal(err)
		}
	}
	snap := log.Snapshot()
	return naming.Reader{Snap: snap, Rights: new(access.Cache).Policy(snap).For(access.Principal{UserID: "unknown"})}
}

func TestTextsThatNameAPatient(t *testing.T) {
	const where = "SELECT value FROM labs WHERE "
	reader, params := openReader(t), map[string][]string{"saved": {"004117"}}
	for want, texts := range map[bool][]string{
		true: {
			where + "patient = '004117'", where + "4117 = patient", where + "patient NOT IN ('P1', 'P2')",
			where + "patient LIKE '0041%'", where + "patient ILIKE 'ab%'", where + "patient BETWEEN 'P1' AND 'P3'",
			where + "patient REGEXP '^004117'", where + "_subject = 'H1/P1'", where + "(test, patient) = ('K', 'P1')",
			where + "(test, patient) IN (('K', 'P1'))", where + "UPPER(TRIM(labs.patient)) = CONCAT('P', 1)",
			where + "CAST(patient AS SIGNED) = 4117", where + "FIND_IN_SET(patient, 'P1,P2')",
			where + "patient = :saved", where + "patient = COALESCE(:free, 'P1')", where + "patient = (SELECT 'P1')",
			where + "patient IN (SELECT 'P1' UNION SELECT 'P2')", where + "patient = ANY (SELECT 'P1')",
			where + "former_name = '004117'",
			"SELECT CASE patient WHEN 'P1' THEN 1 END FROM labs__all",
			"SELECT REPLACE(patient, '004117', 'case') FROM labs",
			"SELECT SUM(value) FILTER (WHERE patient <> 'P1') OVER () FROM labs",
			"WITH a AS (SELECT patient AS p FROM labs), b (q) AS (SELECT p FROM a) SELECT 1 FROM b WHERE q = 'P1'",
			"WITH wanted AS (SELECT 'P1' AS p) SELECT value FROM labs JOIN wanted ON p = patient",
			"SELECT value FROM labs JOIN (SELECT 'P1' AS patient) wanted USING (patient)",
			"SELECT value FROM labs JOIN (VALUES ROW('P1')) AS wanted (p) ON p = patient",
			"SELECT patient FROM labs EXCEPT SELECT 'P1'",
			"SELECT test FROM labs GROUP BY test HAVING MAX(patient) = 'P1'",
			"SELECT value FROM renamed WHERE patient = 'P1'",
			"SET @p = 'P1'; " + where + "patient = @p",
			"DELETE FROM labs WHERE patient = 'P1'", "UPDATE labs SET patient = 'P1'",
			"INSERT INTO labs VALUES ('P1', 'K', 4)", "SELEKT * FROM labs WHERE patient = '004117'",
		},
		false: {
			where + "test = 'B12' AND value > 1000 AND _source = 'H1'", where + "patient = :free",
			where + "patient <> '' AND patient IS NOT NULL", where + "LENGTH(patient) > 6",
			where + "CRC32(patient) % 10 = 1", where + "(test, patient) = ('K', :free)", where + "test = :saved",
			where + "patient IN (SELECT patient FROM labs WHERE test = 'B12')",
			"SELECT test, COUNT(DISTINCT _subject) AS n FROM labs GROUP BY 1 HAVING n >= 5",
			"SELECT COALESCE(patient, 'all') AS who, CONCAT('H1', '/', patient) FROM labs GROUP BY ROLLUP(patient)",
			"SELECT 1 FROM labs a JOIN labs b ON a.patient = LPAD(b.patient, 6, '0')",
			"SELECT * FROM (SELECT ROW_NUMBER() OVER (PARTITION BY patient) AS n FROM labs) t WHERE n = 1",
			"SELECT ARG_MAX(test, patient) = 'B12' FROM labs",
			"SELECT ward FROM wards WHERE patient = 'P1'", "SELECT 1 FROM labs, wards w WHERE w.patient = 'P1'", "",
		},
	} {
		for _, sql := range texts {
			if found := reader.Patients(naming.Text{SQL: sql, Params: params}); len(found) > 0 != want {
				t.Errorf("%s names %q", sql, found)
			}
		}
	}
}

func TestFunctionsThatNameAPatient(t *testing.T) {
	reader := openReader(t)
	for body, want := range map[string]bool{
		"x IN ('004117', 'P2')": true, "patient = 'abc'": true, "'004117'": true,
		"x > 126": false, "x * 1000": false, "CASE x WHEN 'GLU' THEN 18.016 END": false, "TRIM(patient)": false,
	} {
		f := saved.Function{Expression: body, Parameters: []saved.FunctionParameter{{Name: "x"}, {Name: "patient"}}}
		if found := reader.InFunction(f); len(found) > 0 != want {
			t.Errorf("%s names %q", body, found)
		}
	}
}
