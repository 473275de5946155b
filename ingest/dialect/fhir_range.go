package dialect

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
)

// An Observation may list several reference ranges: for treatment, for each sex or age, or in other units. Their order
// means nothing (R4, Observation.referenceRange). A wrong range would flag sound results, so in doubt none is stored.

// fhirRange is an element of Observation.referenceRange.
type fhirRange struct {
	Low, High         fhirQuantity
	Type              fhirConcept
	ModifierExtension json.RawMessage
}

type fhirQuantity struct {
	Value              json.RawMessage
	Unit, System, Code string
}

type fhirConcept struct {
	Text   string
	Coding []struct{ System, Code, Display string }
}

const (
	fhirRangeMeanings = "/referencerange-meaning" // ends the URL of the code system, whose host changed with R4

	// maxKnownRangeBytes bounds the text of the lists that a scanner keeps decoded.
	maxKnownRangeBytes = 1 << 20
)

// isNormal reports whether the range is the normal one, which R4 assumes of a range without a type.
func (r *fhirRange) isNormal() bool {
	names := []string{r.Type.Text}
	for _, coding := range r.Type.Coding {
		if strings.HasSuffix(coding.System, fhirRangeMeanings) {
			return coding.Code == "normal"
		}
		names = append(names, coding.Code, coding.Display)
	}
	saysNormal := func(name string) bool {
		return slices.Contains([]string{"normal", "normal range", "reference range"}, strings.ToLower(name))
	}
	return strings.Join(names, "") == "" || slices.ContainsFunc(names, saysNormal)
}

// fits reports whether a limit has the unit of a result. If either names no unit, nothing speaks against it.
func (q *fhirQuantity) fits(result *fhirQuantity) bool {
	if q.Unit+q.Code == "" || result.Unit+result.Code == "" {
		return true
	}
	// Case matters in UCUM: g/L is a mass and G/L a count. Only the litre has two spellings.
	same := func(a, b string) bool {
		return a != "" && (a == b || strings.ReplaceAll(a, "l", "L") == strings.ReplaceAll(b, "l", "L"))
	}
	if bothAreCoded := q.Code != "" && result.Code != ""; bothAreCoded && q.System == result.System {
		return same(q.Code, result.Code)
	}
	return same(q.Unit, result.Unit) || same(q.Unit, result.Code) || same(q.Code, result.Unit) ||
		same(q.Code, result.Code)
}

// text returns the value as a cell. As elsewhere in JSON Lines, only a number is known to have a decimal point.
func (q *fhirQuantity) text(point string) string {
	if len(q.Value) == 0 {
		return ""
	}
	var text string // stays empty for null
	if json.Unmarshal(q.Value, &text) == nil && !strings.ContainsRune(text, 0) {
		return text
	}
	return strings.Replace(string(q.Value), ".", point, 1)
}

// fhirRanges is a decoded Observation.referenceRange.
type fhirRanges struct {
	normal      []normalRange
	hasLimits   bool // so the result loses something if no range is chosen
	hasModifier bool

	// The outcome of the latest call of choose.
	unit   fhirQuantity
	chosen *[2]string
}

type normalRange struct {
	fhirRange
	limits [2]string // the cells for low and high
}

func decodeRanges(list []byte, point string) *fhirRanges {
	var all []fhirRange
	// After a member of the wrong type, the decoder goes on with the others, so a modifier is still found.
	malformed := json.Unmarshal(list, &all) != nil

	ranges := &fhirRanges{hasLimits: malformed}
	for _, r := range all {
		ranges.hasModifier = ranges.hasModifier || isPresent(r.ModifierExtension)
		limits := [2]string{r.Low.text(point), r.High.text(point)}
		if limits == [2]string{} {
			continue
		}
		ranges.hasLimits = true
		if r.isNormal() && !malformed {
			ranges.normal = append(ranges.normal, normalRange{r, limits})
		}
	}
	return ranges
}

// choose returns the limits of the normal range in the result's unit. They are empty if there is no such range, or if
// there are several that differ, since the line does not say which population the patient belongs to.
func (rs *fhirRanges) choose(result *fhirQuantity) (limits [2]string) {
	for i := range rs.normal {
		r := &rs.normal[i]
		if !r.Low.fits(result) || !r.High.fits(result) {
			continue
		}
		if limits != [2]string{} && limits != r.limits {
			return [2]string{}
		}
		limits = r.limits
	}
	return limits
}

// rangesOf decodes a list of ranges. A file repeats the same few lists, and decoding is slower than scanning a line.
func (s *fhirScanner) rangesOf(list []byte) *fhirRanges {
	if ranges, known := s.knownRanges[string(list)]; known {
		return ranges
	}
	if s.knownRangeBytes += len(list); s.knownRangeBytes > maxKnownRangeBytes {
		clear(s.knownRanges)
		s.knownRangeBytes = len(list)
	}
	ranges := decodeRanges(list, s.file.Dialect.Decimal)
	s.knownRanges[string(list)] = ranges
	return ranges
}

// limitsOf returns the cells for the limits of a line's result, or why the line is rejected.
func (s *fhirScanner) limitsOf(ch *csvscan.Chunk, rec *csvscan.Record) (cells [2]csvscan.Field, fault string) {
	member := func(place int) []byte { return ch.Bytes(ch.Row(rec)[place]) }
	list := member(s.at.referenceRange)
	if !isPresent(list) {
		return cells, ""
	}
	ranges := s.rangesOf(list)
	if ranges.hasModifier {
		return cells, fhirUnknownModifier
	}

	unit, system, code := member(s.at.unit), member(s.at.unitSystem), member(s.at.unitCode)
	last := &ranges.unit
	if ranges.chosen == nil || string(unit) != last.Unit || string(system) != last.System || string(code) != last.Code {
		*last = fhirQuantity{Unit: string(unit), System: string(system), Code: string(code)}
		ranges.chosen = new(ranges.choose(last))
	}
	limits := *ranges.chosen
	if limits == [2]string{} && ranges.hasLimits {
		s.unranged.Add(rec.Line)
	}
	for i, text := range limits {
		if text != "" {
			start := len(ch.Data)
			ch.Data = append(ch.Data, text...)
			cells[i] = csvscan.NewField(start, len(ch.Data), false)
		}
	}
	return cells, ""
}
