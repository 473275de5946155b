package graft

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// closeOlderShapes keeps what the newest state had dropped from those who could not read it in the backup.
func (p *plan) closeOlderShapes(t *restoredTable) {
	shape := access.OlderShape{Then: t.then, Now: t.def}
	shape.PassedOn = (t.older || len(t.columns) > 0) && p.isPassedOnAnew(t)
	p.closeTable(t, shape)

	columns := t.columns
	if t.strayMask {
		columns, shape.Outruled = t.olderColumns(), true
	}
	for _, shape.Column = range columns {
		column := t.def.Columns[t.def.ColumnByID(shape.Column)]
		n := Note{Kind: "column", Name: t.def.Name + "." + column.Name, Outcome: Returned}
		if c, closed := p.rights.Close(shape); closed {
			n.Outcome, n.Detail, n.Do = Closed, "it was dropped, and is "+describeClosure(shape, c), c.Open
		}
		p.note(n)
	}
}

func (p *plan) closeTable(t *restoredTable, shape access.OlderShape) {
	if t.straySubject && !t.def.HasSubject() {
		p.noteTable(t.def, Waiting, "the backup lacks the column of its newest subject, so no erasure reaches it",
			"run ALTER TABLE "+t.def.Name+" SET SUBJECT, and repeat the erasures since the backup")
	}

	why := ""
	switch {
	case p.mayHoldErased(t):
		shape.Outruled = true
	case t.older: // a dropped list had stopped the queries that test it
		tested, _ := p.useAsFilter(p.backup, t.def)
		shape.PassedOn = shape.PassedOn || tested && !p.wasSetAside(t.then)
	case p.mayBeStaleList(t.def):
		p.noteChangedRows(shape)
		shape.Readable, shape.PassedOn = true, true
		why = "it has the backup's rows, which may choose people who were taken out since, so it is "
	default:
		p.noteChangedRows(shape)
		return
	}
	if c, closed := p.rights.Close(shape); closed {
		p.noteTable(t.def, Closed, why+describeClosure(shape, c), c.Open)
	}
}

// mayHoldErased reports whether people were erased from a table by a column that the backup lacks.
func (p *plan) mayHoldErased(t *restoredTable) bool {
	return t.straySubject && !t.def.HasSubject() && p.missesErasures()
}

func describeClosure(shape access.OlderShape, c access.Closure) string {
	if shape.Outruled {
		return "closed to all but administrators, because a newer mask or erasure may be meant for it"
	}

	var to []string
	if len(c.To) > 0 {
		to = append(to, "those who could not read it then ("+listSome(c.To)+")")
	}
	if c.Delegates {
		to = append(to, "the views, endpoints and schedules that run with an owner's rights")
	}
	return "closed to " + strings.Join(to, ", and to ")
}

// noteChangedRows points out a table that may have been cleaned before it was shared. Only its steward knows whether
// the statement was the cleaning, or the accident that the restore is to undo.
func (p *plan) noteChangedRows(shape access.OlderShape) {
	if len(p.undoneChanges(shape.Now.ID)) == 0 {
		return
	}
	if gaining, _ := p.rights.Readers(shape); len(gaining) > 0 {
		p.noteTable(shape.Now, Returned,
			"deleted or updated rows are back, and it has later readers: "+listSome(gaining),
			"if they must not see those rows, repeat the statements before you let them in")
	}
}

// undoneChanges returns the DELETEs and UPDATEs of a table that the restore takes back.
func (p *plan) undoneChanges(table uint32) []catalog.Change {
	return slices.DeleteFunc(p.newest.Changes(table), func(c catalog.Change) bool {
		_, inBackup := p.backup.Change(c.ID)
		return inBackup || c.IsFinal() || c.Reverted != 0
	})
}
