package planner

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

const codeBareIdentifier = "bare-identifier"

// doubtBareNumbers refuses a query whose rows take the patients of different hospitals for one.
func (s *execution) doubtBareNumbers(b *bind.Binder, tree logical.Node) {
	if !slices.ContainsFunc(s.footprint.reads, func(r store.TableRead) bool { return r.Table.Subject.PerSource }) {
		return
	}
	tracer := s.storing().Tracer()
	refuses := slices.Contains(s.refusedMistakes(), codeBareIdentifier)
	refusals := map[string]error{} // by message, since the correction binds the statement again
	uses := s.bareUses(tracer, tree)
	for _, use := range uses {
		t := use.Scan.Table
		column := logical.ColumnField(t, t.Subject.Column).Name
		detail := fmt.Sprintf("%s by %q takes patients of different sources for one, because each source of %s has "+
			"its own numbers", use.Verb, column, t.Name)
		hint := "use " + schema.VirtualSubject + " instead"

		// Who accepts the mistake pays for no probe. Without one, the outcome depends on nothing that is hidden.
		probe := tracer.MergeProbe(use, s.showsSource)
		if !refuses || probe == nil {
			s.warnOnce(Warning{Code: codeBareIdentifier, Message: detail + "; " + hint})
		} else if b.OnRefusal != nil {
			if refusals[detail] == nil {
				corrected := ""
				if !slices.ContainsFunc(uses, lineage.BareUse.ReliesOnFormat) {
					corrected = s.withSubjectFor(column)
				}
				refusals[detail] = mistakeError(codeBareIdentifier, detail, hint, corrected)
			}
			b.OnRefusal(doubt.Doubt{Refusal: refusals[detail], Test: doubt.Finds(probe)})
		}
	}
}

// bareUses leaves out the tables in which no two sources can meet.
func (s *execution) bareUses(tracer *lineage.Tracer, tree logical.Node) []lineage.BareUse {
	uses := slices.DeleteFunc(tracer.BareUses(tree), func(use lineage.BareUse) bool {
		return !s.guard.Access(use.Scan.Table).Visible || !use.Scan.Table.HasSubject() // a granted view reads it
	})

	var sources []string
	for _, use := range uses {
		t := use.Scan.Table
		source, sole := s.snap.SoleSource(t.ID, use.Scan.Version)
		if !sole || s.guard.Access(t).RowFilter != nil || t.Subject.SourceColumn != 0 {
			return uses
		}
		sources = append(sources, source)
	}
	if len(slices.Compact(sources)) > 1 {
		return uses
	}
	return nil
}

// showsSource reports whether _subject, in clear or as a pseudonym, tells the caller all patients of a table apart.
func (s *execution) showsSource(t *schema.Table) bool {
	key := s.guard.Access(t).Subject
	if choice, ok := key.(*expr.Case); ok { // the caller's roles show it in different forms, or only in some rows
		key = choice.Else
	}
	_, isNull := key.(*expr.Literal)
	return key != nil && !isNull
}

var (
	sqlWord = regexp.MustCompile(`(?s)'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|` + "`[^`]*`" + `|[@:]?[\pL\pN_$]+`)

	// A number that is compared with a constant stays a number.
	beforeConstant = regexp.MustCompile(`(?i)^\s*(?:[<=>!]+|(?:not\s+)?(?:in\s*\(|between|like|regexp))\s*['"\d?:@]`)
	afterConstant  = regexp.MustCompile(`['"?]\s*[<=>!]+\s*(?:\w+\.)?$`)
)

// withSubjectFor returns the query with _subject in place of a column, or "" unless that binds and merges nobody.
func (s *execution) withSubjectFor(column string) string {
	sql := s.req.SQL
	if !mayRepeat(sql) {
		return ""
	}
	for _, at := range slices.Backward(sqlWord.FindAllStringIndex(sql, -1)) {
		before, word, after := sql[:at[0]], sql[at[0]:at[1]], sql[at[1]:]
		isCompared := beforeConstant.MatchString(after) || afterConstant.MatchString(before)
		if strings.EqualFold(strings.Trim(word, "`"), column) && !isCompared {
			sql = before + schema.VirtualSubject + after
		}
	}

	stmt, _, _ := sqlparse.ParseNeeds(sql, s.options)
	q, ok := stmt.(sqlparse.Query)
	if !ok {
		return ""
	}
	trial := s.untraced()
	b := trial.newBinder()
	b.Text = sql
	tree, err := b.Bind(q)
	if err != nil || len(trial.bareUses(trial.storing().Tracer(), tree)) > 0 {
		return ""
	}
	return sql
}
