package naming

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/sqlparse/script"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/word"
)

// Code is that of the errors about SQL that names a patient.
const Code = "names-patient"

// Advice says how to do without a patient's number in the text.
const Advice = "use a parameter without a saved value, or keep the numbers in a table with a subject and join that"

// Reader is somebody to whom saved SQL might be shown.
type Reader struct {
	Snap   *catalog.Snapshot
	Rights *access.Rights
	// Asker, unless nil, will learn the answer, which therefore ignores the tables that are hidden from them.
	Asker *access.Rights
}

// Text is saved SQL.
type Text struct {
	SQL      string
	Database string              // of the tables that it names without one; empty for assay
	Params   map[string][]string // the values that are saved with it
}

// SingleValues returns Text.Params for parameters that have one value each.
func SingleValues(params map[string]string) map[string][]string {
	lists := map[string][]string{}
	for name, value := range params {
		lists[name] = []string{value}
	}
	return lists
}

// IsIdentifier reports whether a column of a table, or its _subject, may hold patients' numbers.
func IsIdentifier(t *schema.Table, column string) bool {
	if !t.ShowsSubject() {
		return false
	}
	at := t.Column(column)
	if at < 0 {
		return strings.EqualFold(column, schema.VirtualSubject)
	}
	id, trace := t.Columns[at].ID, word.TraceOf(column)
	isName := t.Columns[at].Type.IsText() && (trace == word.IdentityTrace || trace == word.NumberTrace)
	return isName || t.Identifies(id) || t.Reveals(id) || slices.Contains(t.PatientColumns(), id)
}

// ErrWithheld is the error for a reader who asks for an object, such as `view "v"`, whose text names a patient.
func ErrWithheld(object string) error {
	return errs.New(errs.Denied, Code, "%s names a patient, so it is shown only to those who read identifiers in clear",
		object).WithHint("its owner can %s", Advice)
}

// Patients returns the constants by which a text names patients whose identifiers the reader does not read.
func (r Reader) Patients(text Text) (found []string) {
	if r.readsEverything() {
		return nil
	}
	var statements []sqlparse.Statement
	for _, sql := range script.Split(text.SQL, "") {
		statement, err := sqlparse.Parse(sql)
		if err != nil {
			found = append(found, r.inUnparsed(sql)...)
			continue
		}
		statements = append(statements, statement)
	}

	a := newAnalysis(r, text)
	a.run(statements)
	return append(found, a.found...)
}

// InFilter is Patients for the values of a filter on a column. table is empty if the filter does not say.
func (r Reader) InFilter(table, column string, values []string) []string {
	if len(values) == 0 || r.readsEverything() {
		return nil
	}
	a := newAnalysis(r, Text{})
	database, name := saved.SplitFunctionName(table) // tables are qualified alike
	a.addTable(database, name, "")
	a.compare(a.names[strings.ToLower(column)], value{constants: values})
	return a.found
}

// InFunction is Patients for a stored function. Nothing says whether it is called with a subject, so a constant counts
// if it is compared with a parameter that is named like one, or if it looks like an identifier.
func (r Reader) InFunction(f saved.Function) []string {
	if r.readsEverything() {
		return nil
	}
	body, _, err := sqlparse.ParseExpression(f.Expression)
	if err != nil {
		return r.inUnparsed(f.Expression)
	}
	a := newAnalysis(r, Text{})
	a.addTable("", "", "")
	if !a.readsHidden {
		return nil
	}

	for _, p := range f.Parameters {
		if name := strings.ToLower(p.Name); !a.names[name].identifies {
			a.names[name] = value{mayIdentify: true, varies: true}
		}
	}
	result := a.evaluate(body, nil)
	a.compare(value{mayIdentify: true}, value{constants: result.constants})
	return a.found
}

func (r Reader) readsEverything() bool { return r.Rights.Can(access.Administer) == nil }

// hidesIdentifiers reports whether a table has patients whose identifiers the reader does not read. A hospital reads
// only those of its own.
func (r Reader) hidesIdentifiers(t *schema.Table) bool {
	if !t.ShowsSubject() || r.Asker != nil && !r.Asker.SeesTable(t) {
		return false
	}
	manages := r.Rights.CanOn(access.Manage, t) == nil
	return !slices.ContainsFunc(r.Rights.Table(t).Parts, func(p access.Part) bool {
		hasAllRows := len(p.Sources) == 0 && !p.Filtered && len(p.AllOf) == 0
		return p.ShowsInClear(t.Subject.Column) && (hasAllRows || manages)
	})
}

var wordPattern = regexp.MustCompile(`[\pL\pN_-]+`)

// inUnparsed returns whatever looks like an identifier in a text that has the name of a subject.
func (r Reader) inUnparsed(sql string) []string {
	a := newAnalysis(r, Text{})
	a.addTable("", "", "")
	words := wordPattern.FindAllString(sql, -1)
	if slices.ContainsFunc(words, func(word string) bool { return a.names[strings.ToLower(word)].identifies }) {
		a.compare(value{mayIdentify: true}, value{constants: words})
	}
	return a.found
}
