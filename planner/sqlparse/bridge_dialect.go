package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// rewriteVendorCall rewrites ClickHouse, SQL Server and BigQuery calls that have special syntax. The parenthesis opens at token i.
func (b *bridge) rewriteVendorCall(i int) {
	fn := i - 1
	switch name := b.wordAt(fn); {
	case name == "COUNT_BIG":
		b.replace(fn, "COUNT")
		b.tokens[fn].Type = vt.COUNT
	case name == "COUNT" && b.typeAt(i+1) == ')':
		b.insertAfter(i, "*")
	case name == "CONVERT" || name == "TRY_CONVERT":
		b.convertTypeFirst(i)
	case name == "EMPTY", name == "MATCH" && b.wordAt(b.closing(i)+1) != "AGAINST",
		name == "POSITION" && b.secondArgument(i) > 0:
		b.replace(fn, backticks(name))
	case name == "DATE_ADD" || name == "DATE_SUB":
		second := b.secondArgument(i)
		switch {
		case second < 0 || b.wordAt(second) == "INTERVAL":
		case name == "DATE_ADD" && isUnit(b.wordAt(i+1)) && b.secondArgument(second-1) > 0:
			b.replace(fn, "TIMESTAMPADD")
		default:
			b.replace(fn, backticks(name)) // an ordinary call accepts any expressions
		}
	case strings.HasPrefix(name, "QUANTILE") || name == "TOPK":
		// quantile(0.5)(x) becomes `quantile()`(0.5, x).
		if end := b.closing(i); b.typeAt(end+1) == '(' {
			b.replace(fn, backticks(name+"()"))
			b.replace(end, ",")
			b.drop(end+1, end+1)
			b.next = end + 2
		}
	}
}

// secondArgument returns the first token of the second argument after token i, or -1.
func (b *bridge) secondArgument(i int) int {
	for i++; i < len(b.tokens) && b.typeAt(i) != ')'; i++ {
		switch b.typeAt(i) {
		case '(':
			i = b.closing(i)
		case ',':
			return i + 1
		}
	}
	return -1
}

// visitDatetime handles DATETIME. Before a quoted date it is BigQuery's form of a TIMESTAMP literal.
func (b *bridge) visitDatetime(i int) error {
	if b.typeAt(i+1) != vt.STRING || b.tokens[i+1].Value < "0" || b.tokens[i+1].Value >= ":" {
		return b.visitName(i) // a column, perhaps with an alias in quotes
	}
	b.replace(i, "TIMESTAMP")
	b.beginOperand(i)
	b.next = i + 2
	return nil
}

// convertTypeFirst turns CONVERT(type, x) into `convert`('type', x). It leaves MySQL's CONVERT(date, CHAR) alone, where date is a column named like a type.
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
	b.replace(i-1, backticks(b.words[i-1]))
	b.quoteType(i+1, last)
	b.next = last + 1
}
