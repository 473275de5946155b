package planner

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// fillAudit makes v stream assay.audit. All references in a statement see the same entries.
func (s *execution) fillAudit(v *logical.Values) (err error) {
	if s.auditView == nil {
		if s.auditView, err = s.audit.View(s.ctx); err != nil {
			return err
		}
		if _, dropped := s.auditView.Count(); dropped > 0 {
			s.addWarning(Warning{
				Code:    "audit-incomplete",
				Message: fmt.Sprintf("the oldest %d audit entries were discarded for lack of a mirror", dropped),
			})
		}
	}

	view, since, top, cond := s.auditView, earliestLogged(v.Hint), int(v.Top), v.Hint
	v.FeedRows, _ = view.Count()
	v.Feed = func(ctx context.Context, yield func([]schema.Value) error) error {
		var newest []time.Time // of the rows that surely pass cond, oldest first
		var reads readValuesCache
		return view.Each(ctx, since, func(e *audit.Entry) error {
			if top > 0 && len(newest) == top && e.Time.Before(newest[0]) && e.Latest.Before(newest[0]) {
				return audit.ErrSkipNode
			}

			row := auditRow(e, reads.of(e))
			if top > 0 && surelyPasses(cond, s.env.Zone, row) {
				at, _ := slices.BinarySearchFunc(newest, e.Time, time.Time.Compare)
				newest = slices.Insert(newest, at, e.Time)
				newest = newest[max(0, len(newest)-top):]
			}
			return yield(row)
		})
	}
	return nil
}

func surelyPasses(cond expr.Expr, zone *time.Location, row []schema.Value) bool {
	bound := func(column int) (schema.Bound, bool) {
		b := schema.Bound{Min: row[column], Max: row[column], Exact: true}
		if row[column].Null {
			b.Nulls = 1
		}
		return b, true
	}
	return cond == nil || expr.Prune(cond, zone, bound, 1) == expr.All
}

// maxAuditTop bounds the LIMIT for which the reading of assay.audit ends early.
const maxAuditTop = 10_000

// limitAudit tells assay.audit of an ORDER BY logged_at DESC LIMIT n above it.
func limitAudit(n logical.Node) logical.Node {
	s, ok := n.(*logical.Sort)
	if !ok || s.Count <= 0 || s.Count > maxAuditTop-s.Offset || s.Ties > 0 || len(s.Keys) == 0 || !s.Keys[0].Desc {
		return n
	}
	return logical.MapInputs(s, func(in logical.Node) logical.Node {
		return withAuditTop(in, s.Keys[0].Column, s.Count+s.Offset, nil)
	})
}

// withAuditTop follows a sort key through projections and at most one filter, which must lie directly on the table.
func withAuditTop(n logical.Node, column int, top int64, cond expr.Expr) logical.Node {
	switch x := n.(type) {
	case *logical.Project:
		if c, ok := x.Exprs[column].(*expr.Column); ok && cond == nil {
			return logical.MapInputs(x, func(in logical.Node) logical.Node {
				return withAuditTop(in, c.Index, top, nil)
			})
		}
	case *logical.Filter:
		if cond == nil {
			return logical.MapInputs(x, func(in logical.Node) logical.Node {
				return withAuditTop(in, column, top, x.Cond)
			})
		}
	case *logical.Values:
		if x.Source == system.Audit && column == 0 {
			limited := *x
			limited.Top, limited.Hint = top, cond
			return &limited
		}
	}
	return n
}

// auditColumns is the width of assay.audit.
const auditColumns = 31

func auditRow(e *audit.Entry, reads []schema.Value) []schema.Value {
	row := make([]schema.Value, 0, auditColumns)
	row = append(row, schema.IntValue(schema.TypeTimestamp, e.Time.UnixMicro()))
	for _, text := range []string{
		e.User, e.Action, e.Outcome, e.Code, strings.Join(e.Tables, ","), strings.Join(e.Deliveries, ","),
		e.Object, e.Detail, e.Method, e.Credential, e.Address, e.Protocol, e.Program, e.ID, e.Node, e.Hash,
	} {
		row = append(row, textOrNull(text))
	}
	for _, n := range []int64{e.Seq, int64(e.Policy), e.Rows, e.Bytes, max(e.Count, 1)} {
		row = append(row, intValue(n))
	}
	return append(append(row, reads...), textOrNull(e.AsOf),
		textOrNull(e.Rule.Name), textOrNull(e.Rule.Before), textOrNull(e.Rule.After))
}

// maxReadValuesBytes bounds a readValuesCache. It holds 500 different reads of 2,000 hospitals.
const maxReadValuesBytes = 16 << 20

// readValuesCache builds the texts of a shared list of sources once, and not for each of millions of entries.
type readValuesCache struct {
	byReads map[string][]schema.Value
	bytes   int
}

// of is readValues. The result must not be modified.
func (c *readValuesCache) of(e *audit.Entry) []schema.Value {
	if !slices.ContainsFunc(e.Reads, func(r audit.Read) bool { return r.SourceList != "" }) {
		return readValues(e)
	}

	abridged := slices.Clone(e.Reads)
	for i, r := range abridged {
		if r.SourceList != "" {
			abridged[i].Sources = nil
		}
	}
	key, _ := json.Marshal(abridged) // they were read from JSON
	key = append(key, e.Source...)
	if values, known := c.byReads[string(key)]; known {
		return values
	}

	if c.byReads == nil || c.bytes > maxReadValuesBytes {
		*c = readValuesCache{byReads: map[string][]schema.Value{}}
	}
	values := readValues(e)
	c.byReads[string(key)] = values
	for _, v := range values {
		c.bytes += len(v.S)
	}
	return values
}

// readValues returns sources, column_names, masked_columns and table_reads.
func readValues(e *audit.Entry) []schema.Value {
	var columns, masked []string
	for _, r := range e.Reads {
		for _, name := range r.Columns {
			columns = append(columns, r.Table+"."+name)
		}
		for _, name := range r.Masked {
			masked = append(masked, r.Table+"."+name)
		}
	}

	var byTable []byte
	if len(e.Reads) > 0 {
		reads := slices.Clone(e.Reads)
		for i := range reads {
			reads[i].SourceList = ""
		}
		byTable, _ = json.Marshal(reads) // they were read from JSON
	}
	list := func(texts []string) schema.Value { return textOrNull(strings.Join(texts, ",")) }
	return []schema.Value{list(e.Sources()), list(columns), list(masked), textOrNull(string(byTable))}
}

// earliestLogged returns the lower bound that a filter sets on logged_at, the first column, or the zero time.
func earliestLogged(filter expr.Expr) time.Time {
	if filter == nil {
		return time.Time{}
	}
	for _, c := range expr.Conjuncts(filter) {
		if call, ok := c.(*expr.Call); ok && (call.Name == ">" || call.Name == ">=") {
			column, isColumn := call.Operands[0].(*expr.Column)
			bound, isLiteral := call.Operands[1].(*expr.Literal)
			if isColumn && isLiteral && column.Index == 0 && bound.Value.Type == schema.TypeTimestamp {
				return time.UnixMicro(bound.Value.I)
			}
		}
	}
	return time.Time{}
}
