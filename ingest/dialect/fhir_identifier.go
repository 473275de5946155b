package dialect

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A value identifies a patient only together with its system, and the order of a patient's identifiers means nothing
// (R4, Identifier). Which system numbers a source's patients is known only after a pass over the whole file. So that
// pass collects the patients, and package respell chooses a number for each.

// FHIRIdentifier is one of a patient's identifiers.
type FHIRIdentifier struct {
	System, Value string
	Current       bool // it is not marked as old, and its period has not ended
	Usual         bool // it is marked as the usual or official one
}

// FHIRPatient is a patient whom a line names by identifiers: a contained one, or that of subject.identifier.
type FHIRPatient struct {
	Reference   string           // such as #p, if the patient is contained
	Identifiers []FHIRIdentifier // in the line's order; at least one
}

// FHIRNumber is what is stored for a FHIRPatient, or why the patient's lines are rejected.
type FHIRNumber struct{ Text, Fault string }

// sentIdentifier is an Identifier as a file has it.
type sentIdentifier struct {
	System, Value, Use string
	Period             struct{ End string }
}

// newFHIRPatient leaves out the identifiers without a value. today is a date such as 2025-01-31.
func newFHIRPatient(reference string, sent []sentIdentifier, today string) FHIRPatient {
	p := FHIRPatient{Reference: reference}
	for _, id := range sent {
		if strings.TrimSpace(id.Value) == "" {
			continue
		}
		// A period includes its end, which may be a year or a month.
		end := id.Period.End[:min(len(id.Period.End), len(time.DateOnly))]
		hasEnded := end < today[:len(end)]
		p.Identifiers = append(p.Identifiers, FHIRIdentifier{
			System: strings.TrimSpace(id.System), Value: id.Value,
			Current: id.Use != "old" && !hasEnded, Usual: id.Use == "usual" || id.Use == "official",
		})
	}
	return p
}

// key is equal for the lines that name a patient in the same way.
func (p FHIRPatient) key() string {
	parts := []string{p.Reference}
	for _, id := range p.Identifiers {
		parts = append(parts, id.System, id.Value, strconv.FormatBool(id.Current), strconv.FormatBool(id.Usual))
	}
	return strings.Join(parts, "\x00")
}

// Provisional returns the number that stands for the patient until one has been chosen.
func (p FHIRPatient) Provisional() string {
	return slices.MinFunc(p.Identifiers, func(a, b FHIRIdentifier) int {
		return cmp.Or(strings.Compare(a.System, b.System), strings.Compare(a.Value, b.Value))
	}).Value
}

func (p FHIRPatient) sharesValueWith(other FHIRPatient) bool {
	return slices.ContainsFunc(p.Identifiers, func(id FHIRIdentifier) bool {
		return slices.ContainsFunc(other.Identifiers, func(o FHIRIdentifier) bool { return o.Value == id.Value })
	})
}

// NoFHIRSystem is the word by which fhir_system= means identifiers without a system.
const NoFHIRSystem = "none"

// FHIRSystems returns the names of the system that fhir_system= declares, or nil. NoFHIRSystem is the empty name.
func (o *Options) FHIRSystems() (systems []string) {
	if o.FHIRSystem == "" {
		return nil
	}
	for name := range strings.SplitSeq(o.FHIRSystem, "|") {
		if name = strings.TrimSpace(name); name == NoFHIRSystem {
			name = ""
		}
		systems = append(systems, name)
	}
	return systems
}
