package fhir

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/storedjson"
)

// Record is the part of a source's record for one table that concerns FHIR. Package ingest/profile writes it.
type Record struct {
	// Servers has the base URLs under which Patient/17 is the same patient as in a relative reference. It is empty
	// but not nil if the sender has declared that there is none.
	Servers []string `json:"fhir_servers,omitzero"`
	// Former has those that were replaced. Their patients' rows are still stored, so wishes go on following them.
	Former []string `json:"fhir_former_servers,omitempty"`

	// Systems has the names of the one identifier system that numbers the source's patients. The empty name stands for
	// identifiers without a system.
	Systems []string `json:"fhir_systems,omitempty"`
	// OtherSystems says that files were loaded before Systems was recorded, so stored numbers may be from any system.
	OtherSystems bool `json:"fhir_other_systems,omitempty"`
}

// Replace sets Servers, and reports whether they have changed.
func (r *Record) Replace(servers []string) bool {
	if r.Servers != nil && slices.Equal(r.Servers, servers) {
		return false
	}
	isCurrent := func(server string) bool { return slices.Contains(servers, server) }
	r.Former = slices.DeleteFunc(slices.Concat(r.Former, r.Servers), isCurrent)
	r.Servers = servers
	return true
}

// RecordOf returns the record of a source, which is empty for loads without one.
func RecordOf(snap *catalog.Snapshot, table uint32, source string) (r Record, _ error) {
	doc, _ := snap.Document(catalog.SourceRecordKind, table, source)
	return r, storedjson.Decode(doc.Body, &r, "the record of source %q", source)
}

// Servers has the recorded servers of each source.
type Servers map[string][]string

// ServersIn collects the servers that are recorded for some tables, or for all, including dropped ones. The error says
// that a record is damaged; the result has the others.
func ServersIn(snap *catalog.Snapshot, tables ...uint32) (_ Servers, damage error) {
	if len(tables) == 0 {
		for _, t := range slices.Concat(snap.Tables(), snap.DroppedTables()) {
			tables = append(tables, t.ID)
		}
	}

	all := Servers{}
	for _, table := range tables {
		for _, doc := range snap.Documents(catalog.SourceRecordKind, table) {
			r, err := RecordOf(snap, table, doc.Name)
			if err != nil {
				damage = err
			}
			source := strings.TrimSpace(doc.Name) // as in the key of a person
			for _, server := range slices.Concat(r.Servers, r.Former) {
				if !slices.Contains(all[source], server) {
					all[source] = append(all[source], server)
				}
			}
		}
	}
	return all, damage
}

// Spelling is an identifier at a source, or at any if that is empty.
type Spelling struct{ Source, Identifier string }

// Spellings returns the other spellings, all without a version, under which a load may store a patient. It returns none
// for an identifier that is no reference.
func (s Servers) Spellings(source, identifier string) (others []Spelling) {
	r, ok := Parse(identifier)
	if !ok {
		return nil
	}
	add := func(source, server string) {
		other := Spelling{source, Reference{Server: server, Patient: r.Patient}.String()}
		if other.Identifier != identifier && !slices.Contains(others, other) {
			others = append(others, other)
		}
	}
	addOwn := func(source string, servers []string) {
		if len(servers) > 0 && (r.Server == "" || slices.Contains(servers, r.Server)) {
			add(source, "")
			for _, server := range servers {
				add(source, server)
			}
		}
	}

	add(source, r.Server)
	if source != "" {
		servers := s[strings.TrimSpace(source)]
		if len(servers) == 0 { // its files may have been loaded without a source
			servers = s[""]
		}
		addOwn(source, servers)
		return others
	}
	for owner, servers := range s {
		addOwn(owner, servers)
	}
	return others
}
