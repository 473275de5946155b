package schema

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Protection is the part of Traits that needs format level 4.
type Protection struct {
	// Protected closes a table to all but its hospitals and managers. Others need a grant that names it, and get
	// pseudonyms.
	Protected bool `json:"protected,omitempty"`
	// ProtectedAt is NextColumn when that was switched on. Earlier grants reach only the columns below it.
	ProtectedAt uint32 `json:"protected_at,omitempty"`
	// Retyped maps the IDs of retyped columns to their first. JSON keeps Traits comparable.
	Retyped string `json:"retyped,omitempty"`
	// Revealing lists, as JSON, the first IDs of the other columns into which a query has put identifiers in clear.
	Revealing string `json:"revealing,omitempty"`
	// WasNumeric says that the identifiers have been in a numeric column.
	WasNumeric bool `json:"was_numeric,omitempty"`

	Origin

	OptOutList bool `json:"opt_out_list,omitempty"` // it is the platform's list
}

// The platform's opt-out list, and its columns.
const (
	OptOutTable      = "opt_outs"
	OptOutSource     = "source"
	OptOutIdentifier = "patient"
)

// SetProtected switches the protection of a table whose columns have IDs.
func (t *Table) SetProtected(on bool) {
	if on == t.Protected {
		return
	}
	t.Protected, t.ProtectedAt, t.Retyped = on, 0, ""
	t.Revealing = ""
	if on {
		t.ProtectedAt, t.WasNumeric = t.NextColumn, t.LostZeros()
	}
}

// LostZeros reports whether the subject is numeric, or is known to have been: as text, it still has 7 for what was 007.
func (t *Table) LostZeros() bool {
	at := t.ColumnByID(t.Subject.Column)
	return at >= 0 && (t.Columns[at].Type.IsExact() || t.WasNumeric || t.FirstIDs()[t.Subject.Column] != 0)
}

// LacksProtection reports whether the table's subject has identifiers in clear, and readers would get them.
func (t *Table) LacksProtection() bool {
	isComputed := t.Summary || t.Release || t.IsView()
	return t.HasSubject() && !t.Protected && !isComputed && !t.OnlyCarries() && !t.Subject.IsPseudonymous()
}

// IsClosed reports whether grants on the table's whole database let only its hospitals and managers read it.
func (t *Table) IsClosed() bool { return t.Protected || t.OptOutList }

// HoldsProtected reports whether the table has protected data, which other engines do not get.
func (t *Table) HoldsProtected() bool { return t.IsClosed() || t.FromProtected }

// ObeysOptOuts reports whether the platform's opt-out list hides rows of the table.
func (t *Table) ObeysOptOuts() bool { return (t.Protected || t.FromProtected) && t.HasSubject() }

// IsAboutPeople reports whether the table has a subject, or was made from one that has.
func (t *Table) IsAboutPeople() bool {
	return t.HasSubject() || t.Untraced || t.HoldsProtected() || t.CopyOf != ""
}

// PatientColumns returns Patients, or nil if one of the columns has been dropped or retyped.
func (t *Table) PatientColumns() (ids []uint32) {
	if t.Patients == "" {
		return nil
	}
	decodeTrait(t.Patients, &ids)
	if !t.HasSubject() || slices.ContainsFunc(ids, func(id uint32) bool { return t.ColumnByID(id) < 0 }) {
		return nil
	}
	return ids
}

// SetPatientColumns sets Patients.
func (p *Protection) SetPatientColumns(ids []uint32) {
	p.Patients = encodeList(slices.Compact(slices.Sorted(slices.Values(ids))))
}

// HasUnnamedPatients reports whether the table has rows of protected patients whom no known column names. It cannot
// leave out one of them.
func (t *Table) HasUnnamedPatients() bool {
	return t.Untraced && t.FromProtected && !t.Release && t.PatientColumns() == nil
}

// FirstIDs returns Retyped.
func (p Protection) FirstIDs() map[uint32]uint32 {
	ids := map[uint32]uint32{}
	decodeTrait(p.Retyped, &ids)
	return ids
}

// NoteRetype keeps a column of a protected table or a copy from counting as new when it gets another ID.
func (p *Protection) NoteRetype(from, to uint32) {
	p.followRetype(from, to)
	if !p.Protected {
		return
	}
	ids := p.FirstIDs()
	ids[to] = cmp.Or(ids[from], from)
	text, _ := json.Marshal(ids) // cannot fail for numbers
	p.Retyped = string(text)
}

// Reveals reports whether a column is among Revealing. Only a grant that names such a column shows it.
func (p Protection) Reveals(column uint32) bool {
	return p.Revealing != "" && slices.Contains(p.revealing(), cmp.Or(p.FirstIDs()[column], column))
}

// NoteRevealing adds a column to Revealing.
func (p *Protection) NoteRevealing(column uint32) {
	text, _ := json.Marshal(append(p.revealing(), cmp.Or(p.FirstIDs()[column], column))) // cannot fail for numbers
	p.Revealing = string(text)
}

func (p Protection) revealing() (ids []uint32) {
	decodeTrait(p.Revealing, &ids)
	return ids
}
