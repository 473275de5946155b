package planner

import (
	"cmp"

	"github.com/assaydb/assay/planner/sqlparse"
)

// CodeNoEffect marks a warning that is only a note: the statement asked for something that is not needed here.
const CodeNoEffect = "no-effect"

// runMaintain accepts what upload functions and scripts send after they have filled a table.
func (s *execution) runMaintain(n *sqlparse.Maintain) (*Result, error) {
	res, err := s.runNoOp(&sqlparse.NoOp{Tables: n.Tables})
	if err != nil {
		return nil, err
	}

	note := map[string]string{
		"index":    "there are no indexes; a table's PARTITION BY and ORDER BY make filters fast",
		"analyze":  "statistics are always up to date",
		"optimize": "tables are compacted in the background",
	}[n.Verb]
	s.addWarning(Warning{Code: CodeNoEffect, Message: "the statement has no effect: " + note})
	if n.Unique {
		s.addWarning(Warning{Code: "clause-ignored", Message: "UNIQUE is not enforced: duplicates are accepted"})
	}
	if n.Verb == "index" {
		return res, nil
	}

	v := textTable([]string{"Table", "Op", "Msg_type", "Msg_text"})
	for _, t := range n.Tables {
		name := cmp.Or(t.Database, s.req.CurrentDatabase()) + "." + t.Name
		v.Rows = append(v.Rows, textValues(name, n.Verb, "status", "OK"))
	}
	return s.constantResult(v), nil
}
