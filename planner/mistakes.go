package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// mistakeCodes are the warnings about SQL that does not compute what its author meant. Each refuses its statement,
// unless it has been accepted.
var mistakeCodes = []string{
	codeBareIdentifier, "caret-is-xor", "compared-as-text", "date-as-number", "date-pattern", "digits-lost",
	"hex-as-text", "keyword-as-alias", expr.CodeMayCut, expr.CodeMayRound, "not-a-date", "not-a-number",
	"quoted-column", expr.CodeShownAsZero, "text-pattern",
}

// AllMistakes returns the Request.Accept under which every mistake is a warning, for a comparison with other engines.
func AllMistakes() string { return strings.Join(mistakeCodes, ",") }

// mysqlWrongArguments is the error number of a mistake for which MySQL has none.
const mysqlWrongArguments = 1210

// maxCorrectedBytes is the length of the longest statement that a hint repeats.
const maxCorrectedBytes = 4000

// refusedMistakes returns the codes that have not been accepted.
func (s *execution) refusedMistakes() []string {
	if s.footprint.Kind == "explain" { // it gives no figure
		return nil
	}
	accepted := s.acceptedCodes()
	return slices.DeleteFunc(slices.Clone(mistakeCodes), func(code string) bool {
		return slices.Contains(accepted, code)
	})
}

// refuseMistakes returns an error for the first mistake so far. unreported are a binder's warnings that the statement
// may not have got yet.
func (s *execution) refuseMistakes(unreported ...bind.Warning) error {
	found := slices.Concat(s.mistakes, unreported)
	for _, w := range s.warnings { // those of a cached result have no position
		found = append(found, bind.Warning{Code: w.Code, Message: w.Message})
	}
	if len(found) > 0 {
		refused := s.refusedMistakes()
		found = slices.DeleteFunc(found, func(w bind.Warning) bool { return !slices.Contains(refused, w.Code) })
	}
	if len(found) == 0 {
		return s.refuseMistakesInRows()
	}

	first := found[0]
	detail, hint, _ := strings.Cut(first.Message, "; ")
	err := mistakeError(first.Code, detail, hint, corrected(s.req.SQL, found, s.options))
	err.SQL = sqlparse.Locate(s.req.SQL, first.Pos)
	return err
}

// refuseMistakesInRows is refuseMistakes for the warnings of evaluation. They name an expression, and never a cell.
func (s *execution) refuseMistakesInRows() error {
	raised := s.env.Warnings.Since(0)
	if len(raised) == 0 {
		return nil
	}
	refused := s.refusedMistakes()
	if s.mayWiden {
		refused = slices.DeleteFunc(refused, func(code string) bool { return code == expr.CodeShownAsZero })
	}
	return firstMistake(raised, refused)
}

func firstMistake(raised []expr.Warning, refused []string) error {
	for _, w := range raised {
		if slices.Contains(refused, w.Code) {
			err := mistakeError(w.Code, w.Message, w.Hint, "")
			err.MySQL = cmp.Or(w.MySQL, err.MySQL)
			return err
		}
	}
	return nil
}

// mistakeError puts the corrected statement, if there is one, at the end of the hint, where it is easy to copy.
func mistakeError(code, detail, hint, correctedSQL string) *errs.Error {
	w := Warning{Code: code, Message: strings.TrimSuffix(detail+"; "+hint, "; ")}
	cause := &Doubts{Warnings: []Warning{w}, Facts: []string{""}, Corrected: correctedSQL, accepts: []string{code}}

	accept := "SET " + acceptVariable + " = '" + code + "' runs it as it is"
	if hint == "" {
		hint = accept
	} else {
		hint += "; " + accept
	}
	if correctedSQL != "" {
		hint += "; corrected: " + correctedSQL
	}
	return &errs.Error{
		Kind: errs.Meaning, Code: code, Detail: detail, Hint: hint, MySQL: mysqlWrongArguments, Cause: cause,
	}
}

// withoutMistakeDetails is for a caller who may read neither the SQL of a stored query nor its tables.
func withoutMistakeDetails(err error) error {
	if !isMistake(err) {
		return err
	}
	return mistakeError(codeOf(err), "the stored query has a mistake", "its owner sees the details by running it", "")
}

func isMistake(err error) bool {
	return errs.As(err) != nil && slices.Contains(mistakeCodes, codeOf(err))
}

// corrected returns a statement with the fixes of its mistakes, or "" unless that mends them all.
func corrected(sql string, mistakes []bind.Warning, options sqlparse.Options) string {
	var fixes []sqlparse.Fix
	for _, w := range mistakes {
		hasFix := func(other bind.Warning) bool { return other.Message == w.Message && other.Fix.Known() }
		if !slices.ContainsFunc(mistakes, hasFix) || w.Pos.Known() && !w.Fix.Known() {
			return ""
		}
		if w.Fix.Known() && !slices.Contains(fixes, w.Fix) {
			fixes = append(fixes, w.Fix)
		}
	}
	if !mayRepeat(sql) {
		return ""
	}

	// The last fix comes first, so that the offsets of the others stay valid.
	slices.SortFunc(fixes, func(a, b sqlparse.Fix) int { return b.Offset - a.Offset })
	untouched := len(sql)
	for _, f := range fixes {
		if f.Offset+f.Length > untouched {
			return ""
		}
		sql = sql[:f.Offset] + f.Text + sql[f.Offset+f.Length:]
		untouched = f.Offset
	}
	if _, _, err := sqlparse.ParseNeeds(sql, options); err != nil {
		return ""
	}
	return sql
}

// mayRepeat reports whether a hint may quote a statement.
func mayRepeat(sql string) bool { return len(sql) <= maxCorrectedBytes && sqlparse.Redact(sql) == sql }
