package respell

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/fhir"
)

// chooseSystem sets Systems and OtherSystems. Unless the source's system is declared or recorded, it is the only one
// in the file. The same value in two systems is two patients, so a file with several is a question.
func (c *chooser) chooseSystem(ctx context.Context, patients map[string]dialect.FHIRPatient) error {
	recorded, err := c.recordedSystem()
	if err != nil {
		return err
	}
	c.Systems, c.OtherSystems = recorded.Systems, recorded.OtherSystems
	if declared := c.Options.FHIRSystems(); declared != nil {
		isDropped := func(name string) bool { return !slices.Contains(declared, name) }
		c.Systems, c.OtherSystems = declared, c.OtherSystems || slices.ContainsFunc(recorded.Systems, isDropped)
	}

	if c.Systems == nil {
		inFile := map[string]bool{}
		for _, p := range patients {
			for _, id := range p.Identifiers {
				if id.Current {
					inFile[id.System] = true
				}
			}
		}
		if c.Systems = slices.Sorted(maps.Keys(inFile)); len(c.Systems) > 1 {
			return askOfSystem(c.Systems)
		}
		if len(c.Systems) == 1 {
			c.Notes = append(c.Notes, fmt.Sprintf("%s numbers this source's patients from now on; declare "+
				"fhir_system= if that is wrong", describeSystem(c.Systems[0])))
		}
	}

	if recorded.Systems == nil && c.Systems != nil {
		c.OtherSystems = c.HasFHIRFiles(ctx)
	}
	c.warnOfSharedNumbers()
	return nil
}

// recordedSystem returns the source's record for the file's table, or else for another table.
func (c *chooser) recordedSystem() (fhir.Record, error) {
	snap := c.Lists.Snap
	if c.Table != nil {
		if record, err := fhir.RecordOf(snap, c.Table.ID, c.Source); err != nil || record.Systems != nil {
			return record, err
		}
	}
	for _, t := range snap.Tables() {
		// Loads without a source may come from anybody, and another table's damage must not stop this one.
		if record, _ := fhir.RecordOf(snap, t.ID, c.Source); record.Systems != nil && c.Source != "" {
			return record, nil
		}
	}
	return fhir.Record{}, nil
}

func (c *chooser) warnOfSharedNumbers() {
	if c.Table == nil || !c.Table.HasSubject() || !c.sharesNumbers() || c.Systems == nil {
		return
	}
	for source := range c.Lists.Snap.Sources(c.Table.ID) {
		record, _ := fhir.RecordOf(c.Lists.Snap, c.Table.ID, source)
		if source != c.Source && record.Systems != nil && !slices.ContainsFunc(record.Systems, c.isOwnSystem) {
			c.Warnings = append(c.Warnings, "the table's sources share their patients' numbers, but another source "+
				"has another identifier system; if equal numbers are different patients, make the subject PER SOURCE")
			return
		}
	}
}

func (c *chooser) isOwnSystem(system string) bool { return slices.Contains(c.Systems, system) }

func describeSystem(system string) string {
	if system == "" {
		return "the identifier without a system"
	}
	return fmt.Sprintf("the identifier in the system %.200q", system)
}

func askOfSystem(systems []string) error {
	const maxAnswers = 10
	var answers []infer.Reading
	for _, system := range systems[:min(len(systems), maxAnswers)] {
		name := fmt.Sprintf("%.200s", cmp.Or(strings.Join(strings.Fields(system), " "), dialect.NoFHIRSystem))
		answers = append(answers, infer.Reading{Option: "fhir_system", Value: name, Effect: describeSystem(system)})
	}
	return infer.Ask(fmt.Sprintf("the file identifies patients in %d systems, and does not say which has this "+
		"source's patient numbers", len(systems)), answers...).
		WithHint("send the file again with the system of the numbers under which patients opt out and are erased")
}
