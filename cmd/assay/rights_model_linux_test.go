package main

import (
	"maps"
	"slices"
	"strings"
)

// This model follows docs/access.md, cell by cell, and shares no code with the product.

// modelRow has the cells of a row by column name. A hash is "HASH label patient".
type modelRow map[string]string

var modelColumns = []string{"id", "patient", "test", "value"}

// modelRule is a row policy or, with a column, a mask.
type modelRule struct {
	to, except  string
	restrictive bool
	passes      func(modelRow) bool
	column, how string
}

type modelTable struct {
	rows   []modelRow
	grants map[string][]string // the columns that a role may read in all sources
	rules  []modelRule
}

type modelUser struct {
	name, source  string
	roles, active []string
}

// modelReader is a user acting in one role. A hospital is two readers: of its own rows, and of what was shared with it.
type modelReader struct {
	modelUser
	role string
	own  bool
}

// rank is 0 if a restriction does not apply, and higher the more directly it does.
func (m *modelTable) rank(rule modelRule, r modelReader) int {
	switch {
	case rule.except == r.role && (r.own || r.role != "hospital"):
		return 0
	case rule.to == r.role:
		return 3
	case rule.to == "PUBLIC" && r.role != "steward":
		return 2
	case slices.Contains(r.roles, rule.to) && !slices.Contains(r.roles, rule.except) && (!r.own || m.grants[rule.to] == nil):
		return 1
	}
	return 0
}

func (m *modelTable) showsRow(r modelReader, row modelRow) bool {
	if r.own {
		return row["_source"] == r.source
	}

	closed, admitted := false, false
	for _, rule := range m.rules {
		rank := m.rank(rule, r)
		switch {
		case rule.passes == nil:
		case rule.restrictive && rank > 0 && !rule.passes(row):
			return false
		case !rule.restrictive && (r.role != "steward" || rank > 0):
			closed = true
			admitted = admitted || (rank > 1 || r.role == "steward") && rule.passes(row)
		}
	}

	optedOut := func(rule modelRule) bool {
		return rule.passes != nil && rule.restrictive && rule.to == "PUBLIC" && !rule.passes(row)
	}
	if r.role == "steward" && closed && slices.ContainsFunc(m.rules, optedOut) {
		return false
	}
	return m.grants[r.role] != nil && (admitted || !closed)
}

func (m *modelTable) cell(r modelReader, row modelRow, column string) string {
	if !r.own && !slices.Contains(m.grants[r.role], column) {
		return "NULL"
	}

	masks, hashes, best := map[string]bool{}, map[string]bool{}, 1
	for _, rule := range m.rules {
		switch rank := m.rank(rule, r); {
		case rule.column != column || rank == 0:
		case !strings.HasPrefix(rule.how, "HASH"):
			masks[rule.how] = true
		case rank > best:
			hashes, best = map[string]bool{rule.how: true}, rank
		case rank == best:
			hashes[rule.how] = true
		}
	}

	maps.Copy(masks, hashes)
	switch {
	case len(masks) == 0:
		return row[column]
	case len(masks) > 1 || masks["NULL"]:
		return "NULL"
	case masks["FIRST(2)"]:
		return row[column][:2]
	}
	return slices.Collect(maps.Keys(masks))[0] + " " + row[column]
}

// seenBy gives each cell in clear if one role does, and otherwise in the first masked form.
func (m *modelTable) seenBy(u modelUser) (seen []modelRow) {
	var readers []modelReader
	for _, role := range u.active {
		readers = append(readers, modelReader{u, role, false}, modelReader{u, role, role == "hospital"})
	}

	for _, row := range m.rows {
		forms := map[string][]string{}
		for _, r := range readers {
			for _, column := range modelColumns {
				if m.showsRow(r, row) {
					forms[column] = append(forms[column], m.cell(r, row, column))
				}
			}
		}

		out := modelRow{}
		for column, list := range forms {
			order := strings.NewReplacer("HASH('b')", "HASH1", "HASH('a')", "HASH2", "HASH ", "HASH3")
			out[column] = slices.MinFunc(list, func(a, b string) int { // "H1" < "HASH" < "NULL"
				return strings.Compare(order.Replace(a), order.Replace(b))
			})
			if slices.Contains(list, row[column]) {
				out[column] = row[column]
			}
		}
		if len(out) > 0 {
			seen = append(seen, out)
		}
	}
	return seen
}
