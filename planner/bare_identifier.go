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
	for _, use := range s.bareUses(tracer, tree) {
		t := use.Scan.Table
		column := logical.ColumnField(t, t.Subject.Column).Name
		detail := fmt.Sprintf("%s by %q takes patients of different sources for one, because each source of %s has "+
			"its own numbers", use.Verb, column, t.Name)
		hint := "use " + schema.VirtualSubject + " instead"
		warning := Warning{Code: codeBareIdentifier, Message: detail + "; " + hint}

		switch probe := tracer.MergeProbe(use, s.showsSource); {
		case probe == nil: // the outcome must not depend on what is hidden
			s.warnOnce(warning)
		case refuses && b.OnRefusal != nil:
			if refusals[detail] == nil {
				refusals[detail] = mistakeError(codeBareIdentifier, detail, hint, s.withSubjectFor(column))
			}
			b.OnRefusal(doubt.Doubt{Code: codeBareIdentifier, Refusal: refusals[detail], Test: doubt.Finds(probe)})
		case !refuses && b.OnDoubt != nil:
			b.OnDoubt(doubt.Doubt{Code: warning.Code, Message: warning.Message, Test: doubt.Finds(probe)})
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

// showsSource reports whether the caller may read which source each patient of a table belongs to.
func (s *execution) showsSource(t *schema.Table) bool {
	a := s.guard.Access(t)
	isClosed := func(id uint32) bool { return a.Hidden[id] || a.Masks[id] != nil }
	return a.Visible && a.Subject != nil && !isClosed(schema.VirtualSourceID) && !isClosed(t.Subject.SourceColumn)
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
