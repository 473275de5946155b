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

	// Shared has the references to contained patients that stand for several identifiers.
	Shared     map[string]bool
	identifies map[string]string // the first identifier of each such reference
	systems    map[string]string // the first system of each identifier
}

func newFHIRSubjects() *FHIRSubjects {
	return &FHIRSubjects{
		References: map[string]bool{}, Shared: map[string]bool{},
		identifies: map[string]string{}, systems: map[string]string{},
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
	return loadoption.Check("fhir_contained", o.FHIRContained)
}

// patientOf returns the cell for the patient of a line, or why the line is rejected. kind is the type of resource that
// the line states for its subject, if any.
func (s *fhirScanner) patientOf(
	ch *csvscan.Chunk, rec *csvscan.Record, reference csvscan.Field, kind string,
) (_ csvscan.Field, fault string) {
	const otherKind = "the subject is not a patient"
	sent := string(ch.Bytes(reference))
	if kind != "" && path.Base(kind) != "Patient" {
		return reference, otherKind
	}
	if kind = fhir.KindOf(strings.TrimSpace(sent)); kind != "" && kind != "Patient" {
		return reference, otherKind
	}

	stored := sent
	if strings.HasPrefix(sent, "#") {
		if stored, fault = s.containedPatient(ch.Raw(rec), sent); fault != "" {
			return reference, fault
		}
	}
	if sent != "" {
		s.subjects.References[sent] = true
	}
	if stored = cmp.Or(s.file.spellings[sent], stored); stored == sent {
		return reference, ""
	}
	start := len(ch.Data)
	ch.Data = append(ch.Data, stored...)
	return csvscan.NewField(start, len(ch.Data), true), ""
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
// so it takes the patient's first identifier. A patient without one is named after the Observation: Observation/R1#p.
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
		var identifiers []struct{ System, Value string }
		if resource.Identifier != nil && json.Unmarshal(resource.Identifier, &identifiers) != nil {
			return "", "the identifiers of the contained patient cannot be read"
		}
		for _, id := range identifiers {
			if strings.TrimSpace(id.Value) != "" {
				return id.Value, s.subjects.addContained(reference, id.System, id.Value)
			}
		}
		if observation.ID == "" {
			return "", "the contained patient has no identifier, and the Observation no id"
		}
		return "Observation/" + observation.ID + reference, ""
	}
	return "", "the line does not contain the subject that it refers to"
}

func (s *FHIRSubjects) addContained(reference, system, identifier string) (fault string) {
	if first := s.systems[identifier]; first == "" {
		s.systems[identifier] = system
	} else if system != "" && system != first {
		return "an earlier line has the patient's identifier in another system, so it may be another patient's"
	}

	if first, seen := s.identifies[reference]; !seen {
		s.identifies[reference] = identifier
	} else if first != identifier {
		s.Shared[reference] = true
	}
	return ""
}
