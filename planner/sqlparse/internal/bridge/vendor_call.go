package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// rewriteVendorCall rewrites ClickHouse, SQL Server and BigQuery calls that have special syntax. The parenthesis opens
// at token i.
func (r *exprRewriter) rewriteVendorCall(i int) {
	fn := i - 1
	switch name := r.in.wordAt(fn); {
	case name == "COUNT_BIG":
		r.out.replace(fn, "COUNT")
		r.src.Tokens[fn].Type = vt.COUNT
	case name == "COUNT" && r.in.typeAt(i+1) == ')':
		r.out.insertAfter(i, "*")
	case name == "CONVERT" || name == "TRY_CONVERT":
		r.convertTypeFirst(i)
	case name == "RANGE" && r.in.wordAt(fn-2) == "UNNEST":
		r.out.replace(fn, lex.Backticks(name))
	case name == "EMPTY", name == "MATCH" && r.in.wordAt(r.in.closing(i)+1) != "AGAINST",
		name == "POSITION" && r.in.secondArgument(i) > 0,
		r.src.IsAthena() && (name == "REGEXP_REPLACE" || strings.HasSuffix(name, "TRIM")) && r.in.secondArgument(i) > 0:
		r.out.replace(fn, lex.Backticks(name))
	case name == "DATE_ADD" || name == "DATE_SUB":
		second := r.in.secondArgument(i)
		switch {
		case second < 0 || r.in.wordAt(second) == "INTERVAL":
		case name == "DATE_ADD" && isUnit(r.in.wordAt(i+1)) && r.in.secondArgument(second-1) > 0:
			r.out.replace(fn, "TIMESTAMPADD")
		default:
			r.out.replace(fn, lex.Backticks(name)) // an ordinary call accepts any expressions
		}
	case strings.HasPrefix(name, "QUANTILE") || name == "TOPK":
		// quantile(0.5)(x) becomes `quantile()`(0.5, x).
		if end := r.in.closing(i); r.in.typeAt(end+1) == '(' {
			r.out.replace(fn, lex.Backticks(name+"()"))
			r.out.replace(end, ",")
			r.out.drop(end+1, end+1)
			r.cur.next = end + 2
		}
	}
}

// convertTypeFirst turns CONVERT(type, x) into `convert`('type', x). It leaves MySQL's CONVERT(date, CHAR) alone, where
// date is a column named like a type.
func (r *exprRewriter) convertTypeFirst(i int) {
	const types = " BIT TINYINT SMALLINT INT INTEGER BIGINT DECIMAL NUMERIC MONEY FLOAT REAL " +
		"CHAR NCHAR VARCHAR NVARCHAR DATE TIME DATETIME DATETIME2 SMALLDATETIME "
	if !strings.Contains(types, " "+r.in.wordAt(i+1)+" ") {
		return
	}

	last := r.in.typeEnd(i + 1)
	if r.in.typeAt(i+2) == '(' && r.in.wordAt(i+3) == "MAX" {
		last = i + 4
	}
	if r.in.typeAt(last+1) != ',' {
		return
	}

	end := r.in.typeEnd(last+2) + 1
	typeSecond := r.in.isCastType(last+2, end) && (r.in.typeAt(end) == ')' || r.in.wordAt(end) != "")
	if typeSecond && r.in.words[i-1] == "CONVERT" && r.in.words[i+1] != "VARCHAR" && r.in.words[i+1] != "NVARCHAR" {
		return
	}

	r.out.replace(i-1, lex.Backticks(r.in.words[i-1]))
	r.out.quoteType(i+1, last)
	r.cur.next = last + 1
}
