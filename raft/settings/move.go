package settings

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// Move is the way from one definition of a table to another.
type Move struct {
	From, To *schema.Table

	successors map[uint32]int // ordinals in To, by ID in From
}

// Between pairs the columns of two versions of a table by ID, and those of two tables by name.
func Between(from, to *schema.Table) *Move {
	m := &Move{From: from, To: to, successors: map[uint32]int{}}
	for _, c := range from.Columns {
		at := to.ColumnByID(c.ID)
		if m.replaces() || at < 0 && m.undoesRetype(c) {
			at = to.Column(c.Name)
		}
		if at >= 0 {
			m.successors[c.ID] = at
		}
	}
	return m
}

// Copying is Between for a table that is filled from the one which it replaces. copies has, by ordinal in to, the ID of
// the old column that a column copies. After SELECT si AS glu, glu has the settings of si, not those of its namesake.
func Copying(from, to *schema.Table, copies map[int]uint32) *Move {
	m := Between(from, to)
	maps.DeleteFunc(m.successors, func(id uint32, at int) bool { return copies[at] != 0 && copies[at] != id })
	for _, at := range slices.Sorted(maps.Keys(copies)) {
		if _, paired := m.successors[copies[at]]; !paired {
			m.successors[copies[at]] = at
		}
	}
	return m
}

func (m *Move) replaces() bool { return m.From.ID != m.To.ID }
func (m *Move) goesBack() bool { return !m.replaces() && m.To.Version < m.From.Version }

// undoesRetype reports whether To has c as it was before a retype, which gives a column a new ID.
func (m *Move) undoesRetype(c schema.Column) bool {
	at := m.To.Column(c.Name)
	if at < 0 || !m.goesBack() {
		return false
	}
	was := m.To.Columns[at]
	return was.Type != c.Type && m.From.ColumnByID(was.ID) < 0
}

// Successor returns what becomes of the column of From with an ID.
func (m *Move) Successor(id uint32) (schema.Column, bool) {
	at, ok := m.successors[id]
	if !ok {
		return schema.Column{}, false
	}
	return m.To.Columns[at], true
}

// rename returns the name in To of a column of From. An unchanged name keeps its spelling.
func (m *Move) rename(name string) (string, bool) {
	at := m.From.Column(name)
	if at < 0 {
		return "", false
	}
	c, ok := m.Successor(m.From.Columns[at].ID)
	if c.Name == m.From.Columns[at].Name {
		return name, ok
	}
	return c.Name, ok
}

// isSuccessor reports whether the column of To with a name comes from one of From.
func (m *Move) isSuccessor(name string) bool {
	return slices.Contains(slices.Collect(maps.Values(m.successors)), m.To.Column(name))
}

// Losses names the settings, or parts of them, that cannot follow.
func (m *Move) Losses(snap *catalog.Snapshot) []string {
	_, lost := m.plan(snap)
	return lost
}

// plan returns the documents that change, with an unpublished table's first.
func (m *Move) plan(snap *catalog.Snapshot) (put []catalog.Document, lost []string) {
	if m.replaces() && IsUnpublished(snap, m.From.ID) {
		put = append(put, Unpublished(m.To.ID))
	}
	if _, hasUsers := access.ClosingOf(snap); hasUsers && m.replaces() && IsPublished(snap, m.From) &&
		!IsDisclosed(snap, m.From) {
		lost = append(lost, "its publication for other engines")
	}
	for _, kind := range catalog.SettingKinds() {
		for _, old := range snap.Documents(kind, m.From.ID) {
			next, losses := m.rewrite(old)
			lost = append(lost, losses...)
			goesWithTable := m.replaces() && next.Body == ""
			if next != old && !goesWithTable && !slices.Contains(put, next) {
				put = append(put, next)
			}
		}
	}

	links, err := measure.FollowMapping(snap, m.From, m.To)
	if err != nil {
		lost = append(lost, "its use for standard units, because "+err.Error())
	}
	return append(put, links...), lost
}
