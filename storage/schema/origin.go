package schema

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Origin says where the rows of one version of a table come from, unless they were delivered. Every statement that
// stores patients' rows or values extends it, and none shortens it. Together with Subject and Untraced, it also says
// whether the rows name their patients. raft/protection/DESIGN.md has the rules that rest on it.
type Origin struct {
	CopyOf        string `json:"copy_of,omitempty"`        // the first table with a subject from which it has rows
	FromProtected bool   `json:"from_protected,omitempty"` // some of them come from a protected table
	// Patients lists, as JSON, the columns of an untraced copy that together name everybody whom a row is about. It is
	// empty if there are no such columns, and always below format level 5.
	Patients string `json:"patients,omitempty"`

	Provenance
}

// Provenance is the part of Origin that needs format level 6. Its lists are JSON, which keeps Traits comparable.
type Provenance struct {
	Originals string `json:"originals,omitempty"` // the tables into which the rows were delivered
	Hospitals string `json:"hospitals,omitempty"` // the sources whose rows the statements may have read
	ViaStudy  string `json:"via_study,omitempty"` // the role of the study through which they read them

	// Recorded says that those lists cover every row. They do not if a lower format level has stored some.
	Recorded bool `json:"recorded,omitempty"`
	// Unknown says that some rows may each be one patient's, and that nothing was carried for them.
	Unknown bool `json:"unknown,omitempty"`
	// HasTotals says that some rows may be totals of several patients, which no wish changes.
	HasTotals bool `json:"has_totals,omitempty"`
	// CarriesSources says that each row from a hospital has a carried source, so a row without one is from none.
	CarriesSources bool `json:"carries_sources,omitempty"`

	Results string `json:"results,omitempty"` // the ResultColumns that statements have stored

	// Personal lists, as JSON, the IDs of the columns into which a statement has put the values of a closed column,
	// under a name that does not say so. It needs format level 7.
	Personal string `json:"personal,omitempty"`
	// VirtualNames says that a column such as _source_ was selected as _source, and has that name in SQL.
	VirtualNames bool `json:"virtual_names,omitempty"`
}

// ResultColumns has the IDs of a column of values in a copy, and of those that tell its units apart, or 0.
type ResultColumns struct {
	Value uint32 `json:"value"`
	Unit  uint32 `json:"unit,omitempty"`
	Test  uint32 `json:"test,omitempty"`
	Name  uint32 `json:"name,omitempty"`
}

// ResultColumns returns Results.
func (p Provenance) ResultColumns() (all []ResultColumns) {
	decodeTrait(p.Results, &all)
	return all
}

// SetResultColumns sets Results.
func (p *Provenance) SetResultColumns(all []ResultColumns) { p.Results = encodeList(all) }

// followRetype lets the role of a column pass to the one that replaces it.
func (p *Provenance) followRetype(from, to uint32) {
	all := p.ResultColumns()
	for i := range all {
		for _, id := range []*uint32{&all[i].Value, &all[i].Unit, &all[i].Test, &all[i].Name} {
			if *id == from {
				*id = to
			}
		}
	}
	p.SetResultColumns(all)
	if p.IsPersonal(from) {
		p.NotePersonal(to)
	}
}

// IsPersonal reports whether a column is among Personal.
func (p *Provenance) IsPersonal(column uint32) bool { return slices.Contains(p.personal(), column) }

// NotePersonal adds a column to Personal.
func (p *Provenance) NotePersonal(column uint32) {
	p.Personal = encodeList(append(p.personal(), column))
}

func (p *Provenance) personal() (ids []uint32) {
	decodeTrait(p.Personal, &ids)
	return ids
}

// Original is a table from which rows were copied, with the name that it had then. ID is 0 if it was not recorded.
type Original struct {
	ID   uint32 `json:"id,omitempty"`
	Name string `json:"name"`
}

// OriginalTables returns Originals, with CopyOf if a lower format level has recorded only that.
func (o Origin) OriginalTables() (all []Original) {
	decodeTrait(o.Originals, &all)
	isFirst := func(other Original) bool { return other.Name == o.CopyOf }
	if !o.Recorded && o.CopyOf != "" && !slices.ContainsFunc(all, isFirst) {
		all = append(all, Original{Name: o.CopyOf})
	}
	return all
}

// AddOriginals extends Originals.
func (p *Provenance) AddOriginals(more ...Original) {
	var all []Original
	decodeTrait(p.Originals, &all)
	for _, o := range more {
		isSame := func(known Original) bool { return known == o || o.ID != 0 && known.ID == o.ID }
		if !slices.ContainsFunc(all, isSame) {
			all = append(all, o)
		}
	}
	p.Originals = encodeList(all)
}

// HospitalCodes returns Hospitals, sorted.
func (p Provenance) HospitalCodes() (codes []string) {
	decodeTrait(p.Hospitals, &codes)
	return codes
}

// AddHospitals extends Hospitals.
func (p *Provenance) AddHospitals(codes ...string) {
	all := slices.DeleteFunc(append(p.HospitalCodes(), codes...), func(code string) bool { return code == "" })
	slices.Sort(all)
	p.Hospitals = encodeList(slices.Compact(all))
}

// WithoutLists returns the traits without the lists of Provenance.
func (t Traits) WithoutLists() Traits {
	t.Originals, t.Hospitals = "", ""
	return t
}

// AddLists extends the lists by those of another version.
func (p *Provenance) AddLists(other Provenance) {
	var originals []Original
	decodeTrait(other.Originals, &originals)
	p.AddOriginals(originals...)
	p.AddHospitals(other.HospitalCodes()...)
	p.ViaStudy = cmp.Or(p.ViaStudy, other.ViaStudy)
}

func encodeList[T any](items []T) string {
	if len(items) == 0 {
		return ""
	}
	text, _ := json.Marshal(items) // cannot fail for numbers and strings
	return string(text)
}

// IsCopy reports whether a statement has stored rows or values of another table's people in the table.
func (o Origin) IsCopy() bool { return o.CopyOf != "" || o.FromProtected }

// IsProtectedOriginal reports whether the table is protected for its own sake, and not as somebody's private copy.
func (t *Table) IsProtectedOriginal() bool { return t.Protected && (!t.FromProtected || !t.Private) }
