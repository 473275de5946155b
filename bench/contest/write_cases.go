package contest

import (
	"fmt"

	"github.com/assaydb/assay/bench/datagen"
)

// writeCase is one way to write to a hospital's table. It is either a load or a change.
type writeCase struct {
	name, about string

	// A load brings a file to a table that is empty, or has only the file before.
	file, before string
	door         door

	// A change works on what the changes before it have left of a month. Each rival has Assay's statement by default.
	sql, duckDB, clickHouse string
	call                    call
	needsPatients           bool // it has no meaning for a plain table
}

// door is the way by which a file reaches Assay. The rivals always read it from the disk.
type door uint8

const (
	byUpload door = iota
	byResumableUpload
	byInbox
	byMySQL
	bySplit // an upload that is split by month
)

// call is a change that is no statement in Assay.
type call uint8

const (
	noCall call = iota
	retypeCall
	eraseCall
	extractCall
	compactCall
)

func writeCases() []writeCase {
	return append(writeLoads(), writeChanges()...)
}

func writeLoads() []writeCase {
	return []writeCase{
		{name: "L07", about: "a month as CSV", file: monthCSV},
		{name: "L08", about: "the next month, which amends a hundredth of the first", file: nextCSV, before: monthCSV},
		{name: "L09", about: "a month as gzipped CSV", file: monthGzip},
		{name: "L10", about: "a month as Parquet", file: monthParquet},
		{name: "L11", about: "a month as JSON Lines", file: monthJSON},
		{name: "L12", about: "a month as FHIR Observations", file: monthFHIR},
		{name: "L13", about: "a tenth of a month as a workbook; the rivals read it as CSV", file: tenthWorkbook},
		{name: "L14", about: "as many rows over a year, which Assay splits by month", file: yearCSV, door: bySplit},
		{name: "L15", about: "a month as CSV, by a resumable upload", file: monthCSV, door: byResumableUpload},
		{name: "L16", about: "a month as CSV, from an inbox", file: monthCSV, door: byInbox},
		{name: "L17", about: "a month as CSV, by LOAD DATA", file: monthCSV, door: byMySQL},
	}
}

// The patients whom the changes concern. All but the smallest months have results of theirs.
var updatedPatient, deletedPatient, erasedPatient = patientOf(0), patientOf(53), patientOf(106)

func patientOf(n uint64) string { return datagen.Laboratories{}.Patient(n) }

func writeChanges() []writeCase {
	update := func(name, about, set, where string) writeCase {
		return writeCase{
			name: name, about: about, sql: fmt.Sprintf("UPDATE labs SET %s WHERE %s", set, where),
			clickHouse: fmt.Sprintf("ALTER TABLE labs UPDATE %s WHERE %s SETTINGS mutations_sync = 2", set, where),
		}
	}
	const copyRows = "SELECT * FROM labs"
	const mergeTree = "ENGINE = MergeTree ORDER BY tuple()"
	erase := "patient = '" + erasedPatient + "'"
	return []writeCase{
		update("C01", "UPDATE of one row", "ref_low = 0", "result_id = '"+datagen.Laboratories{}.FirstResult()+"'"),
		update("C02", "UPDATE of one patient", "sex = 'U'", "patient = '"+updatedPatient+"'"),
		update("C03", "UPDATE of one test's unit", "unit = 'mg/dl'", "test = '"+datagen.CommonTest+"'"),
		{name: "C04", about: "DELETE of one patient", sql: "DELETE FROM labs WHERE patient = '" + deletedPatient + "'"},
		{name: "C05", about: "DELETE of one test", sql: "DELETE FROM labs WHERE test = '" + datagen.RareTest + "'"},
		{
			name: "C06", about: "erasure of one patient", call: eraseCall, needsPatients: true,
			duckDB:     "DELETE FROM labs WHERE " + erase + "; CHECKPOINT",
			clickHouse: "ALTER TABLE labs DELETE WHERE " + erase + " SETTINGS mutations_sync = 2",
		},
		{
			name: "C07", about: "retype of one column", call: retypeCall,
			duckDB:     "ALTER TABLE labs ALTER COLUMN ref_high TYPE DECIMAL(18, 6)",
			clickHouse: "ALTER TABLE labs MODIFY COLUMN ref_high Decimal(18, 6) SETTINGS mutations_sync = 2",
		},
		update("C08", "UPDATE of one column in all rows", "ref_high = ref_high + 1", "ref_high >= 0"),
		{
			name: "C09", about: "a copy of the table", sql: "CREATE TABLE copied AS " + copyRows,
			clickHouse: "CREATE TABLE copied " + mergeTree + " AS " + copyRows,
		},
		{
			name: "C10", about: "a study's extract; the rivals copy the table", call: extractCall, needsPatients: true,
			duckDB:     "CREATE TABLE extracted AS " + copyRows,
			clickHouse: "CREATE TABLE extracted " + mergeTree + " AS " + copyRows,
		},
		{
			name: "C11", about: "compaction of a year of small months; DuckDB sorts the table anew", call: compactCall,
			before:     yearCSV,
			duckDB:     "CREATE OR REPLACE TABLE labs AS " + copyRows + " ORDER BY test, taken",
			clickHouse: "OPTIMIZE TABLE labs FINAL",
		},
	}
}

// writeVariant is a kind of table and a size of its month. Each case runs in all four.
type writeVariant struct {
	plain bool // the table has no key, patients or order
	small bool
}

// smallMonthRows is what a small hospital sends.
const smallMonthRows = 10_000

func writeVariants() []writeVariant {
	return []writeVariant{{}, {plain: true}, {small: true}, {plain: true, small: true}}
}

// describe returns the name and the description of a case in this variant: L07, L07p, L07s or L07ps.
func (v writeVariant) describe(c writeCase) loadCase {
	out := loadCase{name: c.name, about: c.about + "; recommended table"}
	if v.plain {
		out = loadCase{name: c.name + "p", about: c.about + "; plain table"}
	}
	if v.small {
		out.name += "s"
	}
	return out
}
