package sqlparse

import "github.com/assaydb/assay/storage/errs"

// Summary is a table with one row of statistics for each column of a query.
type Summary struct {
	Pos
	Query Query
}

func (*Summary) tableExpr() {}

// SummaryPosition is the column that numbers the rows of a Summary.
const SummaryPosition = "position"

// summarize turns the operand of the SUMMARIZE keyword at pos into a SELECT from its Summary.
func summarize(text string, pos Pos, operand Statement) (Statement, error) {
	q, ok := operand.(Query)
	if !ok {
		return nil, Errorf(text, pos, errs.Meaning, "unsupported-syntax", 1235, "SUMMARIZE needs a table or a query")
	}

	return &Select{
		Pos:     pos,
		Items:   []SelectItem{{Pos: pos, Star: true, Except: []string{SummaryPosition}}},
		From:    []TableExpr{&Summary{Pos: pos, Query: q}},
		OrderBy: []OrderItem{{Expr: &Column{Pos: pos, Name: SummaryPosition}}},
	}, nil
}
