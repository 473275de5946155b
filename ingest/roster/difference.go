package roster

import (
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/subject"
)

// Listed is one version of the opt-out list, for one table. The zero value lists nobody. It is immutable.
type Listed struct {
	Set string // the bytes of a subject.Set

	entries [2][]entry // those of the list, and the other numbers of their patients
	forms   forms
}

// Difference has the people who are in only one of two versions, as the probes that filters of subjects take.
type Difference struct {
	isUnknown bool
	bySource  map[string][]uint64 // "" has the entries that concern every source
}

// Since compares the list with an earlier version.
func (l Listed) Since(old Listed) Difference {
	// No filter has the pseudonyms under which a copy may hold its people, and other forms hide other rows.
	isHashed := len(l.forms.secrets)+len(old.forms.secrets) > 0
	d := Difference{bySource: map[string][]uint64{}}
	d.isUnknown = isHashed || old.Set != "" && old.forms.numbers != l.forms.numbers
	d.addMissing(l, old)
	d.addMissing(old, l)
	return d
}

// addMissing adds the entries of one version that another lacks.
func (d *Difference) addMissing(from, other Listed) {
	keyOf := func(e entry) uint64 { return xxh3.HashStringSeed(e.Source, xxh3.HashString(e.Identifier)) }
	known := make(map[uint64]struct{}, len(other.entries[0]))
	for _, entries := range other.entries {
		for _, e := range entries {
			known[keyOf(e)] = struct{}{}
		}
	}
	for _, entries := range from.entries {
		for _, e := range entries {
			if _, ok := known[keyOf(e)]; !ok {
				source := plainSource(e.Source)
				d.bySource[source] = append(d.bySource[source], subject.Probe(subject.Canonical([]byte(e.Identifier))))
			}
		}
	}
}

// plainSource returns "" for a code that names no single source.
func plainSource(code string) string {
	if code = strings.TrimSpace(code); code == subject.SeveralSources {
		return ""
	}
	return code
}

// Probes returns the probes of the people whose rows from some sources may be hidden in only one of the versions. nil
// stands for all sources. It returns false if no filter can tell.
func (d Difference) Probes(sources []string) (probes []uint64, known bool) {
	isUnnamed := func(source string) bool { return plainSource(source) == "" }
	if sources == nil || slices.ContainsFunc(sources, isUnnamed) {
		for _, some := range d.bySource {
			probes = append(probes, some...)
		}
		return probes, !d.isUnknown
	}

	probes = slices.Clone(d.bySource[""])
	for _, source := range sources {
		probes = append(probes, d.bySource[plainSource(source)]...)
	}
	return probes, !d.isUnknown
}
