package respell

import (
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
)

// A patient is stored under the current identifier in the source's system. But version 0.6 stored whichever identifier
// came first, and a patient who is stored, listed or erased under that one keeps it.

// otherNumber is a value under which a patient may be known, besides the source's current one.
type otherNumber struct {
	isOwn   bool // it is in the source's system
	isFirst bool // some line has it before the patient's other identifiers
}

// chooseNumbers sets Numbers. The spellings of references must have been chosen.
func (c *chooser) chooseNumbers(ctx context.Context) error {
	patients := maps.Clone(c.Subjects.Patients)
	maps.DeleteFunc(patients, func(_ string, p dialect.FHIRPatient) bool { return c.Spellings[p.Reference] != "" })
	if len(patients) == 0 {
		return nil
	}
	if err := c.chooseSystem(ctx, patients); err != nil {
		return err
	}

	c.Numbers = map[string]dialect.FHIRNumber{}
	for key, p := range patients {
		c.Numbers[key] = c.currentNumber(p)
	}
	kept := map[string]string{}
	for current, others := range c.otherNumbers(patients) {
		number, err := c.keptNumber(current, others)
		if err != nil {
			return err
		}
		kept[current] = number
	}

	for key, n := range c.Numbers {
		if number, ok := kept[canonical(n.Text)]; ok && number != canonical(n.Text) {
			n.Text = number
			c.Numbers[key] = n
		}
		c.ChangesNumbers = c.ChangesNumbers || n.Text != patients[key].Provisional()
	}
	if c.hasOtherNumbers {
		c.Warnings = append(c.Warnings, "some of this source's patients are stored, listed or erased under another of "+
			"their identifiers, so a wish under one number may miss rows under the other; have a steward merge "+
			"them, as in /docs/formats#who-the-patient-is")
	}
	return nil
}

// currentNumber returns a patient's current identifier in the source's system.
func (c *chooser) currentNumber(p dialect.FHIRPatient) dialect.FHIRNumber {
	var all, usual []string
	for _, id := range p.Identifiers {
		if id.Current && c.isOwnSystem(id.System) {
			all = append(all, id.Value)
			if id.Usual {
				usual = append(usual, id.Value)
			}
		}
	}
	if len(usual) > 0 {
		all = usual
	}
	slices.Sort(all)

	if all = slices.Compact(all); len(all) == 0 {
		return dialect.FHIRNumber{Fault: "the patient has no current identifier in this source's fhir_system"}
	}
	isKnown := func(value string) bool { return c.isWished(canonical(value)) || c.isStored(canonical(value)) }
	if at := slices.IndexFunc(all, isKnown); at >= 0 || len(all) == 1 {
		return dialect.FHIRNumber{Text: all[max(at, 0)]}
	}
	return dialect.FHIRNumber{Fault: "the patient has several current identifiers in this source's system, and none " +
		"is marked as the usual one"}
}

// otherNumbers returns the other values of the patients, by their current numbers. It leaves out a value that the file
// also gives to somebody else.
func (c *chooser) otherNumbers(patients map[string]dialect.FHIRPatient) map[string]map[string]otherNumber {
	mayBeStored := c.OtherSystems && c.Options.FHIREarlier != "ignore"
	others, holders := map[string]map[string]otherNumber{}, map[string]string{}
	isShared := map[string]bool{}
	for key, p := range patients {
		current := canonical(c.Numbers[key].Text)
		for i, id := range p.Identifiers {
			value := canonical(id.Value)
			if current == "" || !mayBeStored && !c.isOwnSystem(id.System) {
				continue
			}
			if holder, seen := holders[value]; seen && holder != current {
				isShared[value] = true
			}
			if holders[value] = current; value == current {
				continue
			}

			if others[current] == nil {
				others[current] = map[string]otherNumber{}
			}
			n := others[current][value]
			others[current][value] = otherNumber{n.isOwn || c.isOwnSystem(id.System), n.isFirst || i == 0}
		}
	}
	for _, values := range others {
		maps.DeleteFunc(values, func(value string, _ otherNumber) bool { return isShared[value] })
	}
	return others
}

// keptNumber returns the number to store. A wish comes first, and then the rows that the patient has.
func (c *chooser) keptNumber(current string, others map[string]otherNumber) (string, error) {
	candidates := append([]string{current}, slices.Sorted(maps.Keys(others))...)
	isKnown := func(value string) bool { return c.isWished(value) || c.isStored(value) }
	if !slices.ContainsFunc(candidates[1:], isKnown) {
		return current, nil
	}
	c.hasOtherNumbers = true

	for _, test := range []func(string) bool{c.isErased, c.isListed, c.isStored} {
		at := slices.IndexFunc(candidates, test)
		if at < 0 {
			continue
		}
		// Version 0.6 would not have stored this value for these lines, so it may be another patient's by chance.
		if n := others[candidates[at]]; at > 0 && !n.isOwn && !n.isFirst && c.Options.FHIREarlier == "" {
			return "", askOfEarlierNumbers()
		}
		return candidates[at], nil
	}
	return current, nil
}

func (c *chooser) isErased(value string) bool { return c.IsErased != nil && c.IsErased(value) }

func (c *chooser) isListed(value string) bool { return c.listed.has(value) }

func (c *chooser) isWished(value string) bool { return c.isErased(value) || c.isListed(value) }

func (c *chooser) isStored(value string) bool { return c.stored.has(value) }

func askOfEarlierNumbers() error {
	return errs.New(errs.Meaning, "ambiguous-file", "a patient's identifier in another system is also a number that "+
		"is stored, listed or erased, and the file does not show whether that is the same patient; nothing was loaded"+
		"\n  fhir_earlier=keep -> earlier files had other identifiers first, and their patients keep those numbers"+
		"\n  fhir_earlier=ignore -> earlier files always had this source's patient number first").
		WithHint("send the file again with the option that fits the source's earlier exports")
}
