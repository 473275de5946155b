package dialect

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/raft/fhir"
)

// FHIRSubjects is what a complete pass over a FHIR file has seen of its patients.
type FHIRSubjects struct {
	Column     string          // that they fill
	References map[string]bool // as they were sent, including those to contained patients, such as #p

	Patients map[string]FHIRPatient // those that are named by identifiers, by a key for Config.Numbers

	// Shared has the references to contained patients that stand for several patients.
	Shared     map[string]bool
	identifies map[string]FHIRPatient // the first patient of each such reference

	today string // by which identifiers are current; the same in all passes
}

func newFHIRSubjects(today string) *FHIRSubjects {
	return &FHIRSubjects{
		References: map[string]bool{}, Patients: map[string]FHIRPatient{},
		Shared: map[string]bool{}, identifies: map[string]FHIRPatient{}, today: today,
	}
}

// FHIRServers returns the base URLs that fhir_base= declares. They are empty but not nil if it is none.
func (o *Options) FHIRServers() (servers []string) {
	switch o.FHIRBase {
	case "":
		return nil
	case "none":
		return []string{}
	}
	for server := range strings.SplitSeq(o.FHIRBase, "|") {
		servers = append(servers, strings.TrimRight(server, "/"))
	}
	return servers
}

func (o *Options) validateFHIR() error {
	const maxBytes = 1024
	isMalformed := func(server string) bool { return !fhir.IsServer(server) }
	if len(o.FHIRBase) > maxBytes || slices.ContainsFunc(o.FHIRServers(), isMalformed) {
		return loadoption.BadValue("fhir_base", o.FHIRBase, "a base URL such as https://host/r4, or none")
	}
	if len(o.FHIRSystem) > maxBytes || o.FHIRSystem != "" && slices.Contains(strings.Split(o.FHIRSystem, "|"), "") {
		return loadoption.BadValue("fhir_system", o.FHIRSystem, "a URI such as urn:oid:1.2.3, or none")
	}
	return cmp.Or(loadoption.Check("fhir_contained", o.FHIRContained), loadoption.Check("fhir_earlier", o.FHIREarlier))
}

// patientOf returns the cell for the patient of a line, or why the line is rejected. kind is the type of resource that
// the line states for its subject, if any.
func (s *fhirScanner) patientOf(
	ch *csvscan.Chunk, rec *csvscan.Record, reference csvscan.Field, kind string,
) (_ csvscan.Field, fault string) {
	const otherKind = "the subject is not a patient"
	if kind != "" && path.Base(kind) != "Patient" {
		return reference, otherKind
	}
	if s.lastReference != "" && string(ch.Bytes(reference)) == s.lastReference {
		return reference, ""
	}
	sent := string(ch.Bytes(reference))
	if kind = fhir.KindOf(strings.TrimSpace(sent)); kind != "" && kind != "Patient" {
		return reference, otherKind
	}

	stored := sent
	if strings.HasPrefix(sent, "#") {
		stored, fault = s.containedPatient(ch.Raw(rec), sent)
	} else if sent == "" {
		stored, fault = s.identifiedPatient(ch, rec)
	}
	if fault != "" {
		return reference, fault
	}
	if sent != "" {
		s.subjects.References[sent] = true
	}
	if stored = cmp.Or(s.file.spellings[sent], stored); stored == sent {
		if !strings.HasPrefix(sent, "#") {
			s.lastReference = sent
		}
		return reference, ""
	}
	start := len(ch.Data)
	ch.Data = append(ch.Data, stored...)
	return csvscan.NewField(start, len(ch.Data), true), ""
}

// identifiedPatient returns the number for subject.identifier, which is empty if the line has none.
func (s *fhirScanner) identifiedPatient(ch *csvscan.Chunk, rec *csvscan.Record) (patient, fault string) {
	member := func(place int) string { return string(ch.Bytes(ch.Row(rec)[place])) }
	id := sentIdentifier{System: member(s.at.idSystem), Value: member(s.at.idValue), Use: member(s.at.idUse)}
	id.Period.End = member(s.at.idEnd)
	if p := newFHIRPatient("", []sentIdentifier{id}, s.subjects.today); len(p.Identifiers) > 0 {
		return s.numberOf(p)
	}
	return "", ""
}

// numberOf is the one rule for contained patients and for subject.identifier.
func (s *fhirScanner) numberOf(p FHIRPatient) (patient, fault string) {
	key := p.key()
	if chosen, ok := s.file.numbers[key]; ok {
		return chosen.Text, chosen.Fault
	}
	s.subjects.add(key, p)
	return p.Provisional(), ""
}

// containedResources is the part of an Observation that tells who a contained patient is.
type containedResources struct {
	ID        string
	Contained []struct {
		ResourceType, ID string
		Identifier       json.RawMessage // a list in a Patient, but not in every resource

		ModifierExtension, ImplicitRules json.RawMessage
	}
}

// containedPatient identifies the patient that a line contains. A reference such as #p means nothing outside its line,
// so it takes the patient's identifiers. A patient without any is named after the Observation: Observation/R1#p.
func (s *fhirScanner) containedPatient(line []byte, reference string) (patient, fault string) {
	var observation containedResources
	if json.Unmarshal(line, &observation) != nil {
		return "", "the contained resources cannot be read"
	}

	for _, resource := range observation.Contained {
		if "#"+resource.ID != reference {
			continue
		}
		if resource.ResourceType != "Patient" {
			return "", "the subject is not a patient"
		}
		if isPresent(resource.ModifierExtension) || isPresent(resource.ImplicitRules) {
			return "", fhirUnknownModifier
		}
		var identifiers []sentIdentifier
		if resource.Identifier != nil && json.Unmarshal(resource.Identifier, &identifiers) != nil {
			return "", "the identifiers of the contained patient cannot be read"
		}
		if p := newFHIRPatient(reference, identifiers, s.subjects.today); len(p.Identifiers) > 0 {
			return s.numberOf(p)
		}
		if observation.ID == "" {
			return "", "the contained patient has no identifier, and the Observation no id"
		}
		return "Observation/" + observation.ID + reference, ""
	}
	return "", "the line does not contain the subject that it refers to"
}

func (s *FHIRSubjects) add(key string, p FHIRPatient) {
	s.Patients[key] = p
	if p.Reference == "" {
		return
	}
	if first, seen := s.identifies[p.Reference]; !seen {
		s.identifies[p.Reference] = p
	} else if !first.sharesValueWith(p) {
		s.Shared[p.Reference] = true
	}
}
