package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// dialectCall rewrites the calls of ClickHouse, SQL Server and BigQuery that have a syntax of their own. The
// parenthesis opens at token i.
func (b *bridge) dialectCall(i int) {
	fn := i - 1
	switch name := b.wordAt(fn); {
	case name == "COUNT_BIG":
		b.instead(fn, "COUNT")
		b.tokens[fn].typ = vt.COUNT
	case name == "COUNT" && b.typeAt(i+1) == ')':
		b.after(i, "*")
	case name == "CONVERT" || name == "TRY_CONVERT":
		b.convertTypeFirst(i)
	case strings.HasPrefix(name, "QUANTILE") || name == "TOPK":
		// quantile(0.5)(x) becomes `quantile()`(0.5, x).
		if end := b.closing(i); b.typeAt(end+1) == '(' {
			b.instead(fn, backticks(name+"()"))
			b.instead(end, ",")
			b.drop(end+1, end+1)
			b.next = end + 2
		}
	}
}

// convertTypeFirst turns CONVERT(type, x) into `convert`('type', x). MySQL's CONVERT(date, CHAR) of a column that is
// named like a type stays.
func (b *bridge) convertTypeFirst(i int) {
	const types = " BIT TINYINT SMALLINT INT INTEGER BIGINT DECIMAL NUMERIC MONEY FLOAT REAL " +
		"CHAR NCHAR VARCHAR NVARCHAR DATE TIME DATETIME DATETIME2 SMALLDATETIME "
	if !strings.Contains(types, " "+b.wordAt(i+1)+" ") {
		return
	}
	last := b.typeEnd(i + 1)
	if b.typeAt(i+2) == '(' && b.wordAt(i+3) == "MAX" {
		last = i + 4
	}
	if b.typeAt(last+1) != ',' {
		return
	}
	end := b.typeEnd(last+2) + 1
	typeSecond := b.isCastType(last+2, end) && (b.typeAt(end) == ')' || b.wordAt(end) != "")
	if typeSecond && b.words[i-1] == "CONVERT" && b.words[i+1] != "VARCHAR" && b.words[i+1] != "NVARCHAR" {
		return
	}
	b.instead(i-1, backticks(b.words[i-1]))
	b.typeName(i+1, last)
	b.next = last + 1
}
