package word

import "regexp"

// No list has all names of what identifies a person, so readers get only columns that are known to be harmless.
var harmless = regexp.MustCompile(`(?i)^(sex|gender|geschlecht|age|alter|setting|method|material|` +
	`(abnormal|result)?[ _]?(flag|status)|loinc([ _]?code)?|(specimen|sample)[ _]?type)$`)

// IsHarmless reports whether a column of that name describes many patients alike, as sex and the method do.
func IsHarmless(name string) bool { return harmless.MatchString(name) }

// NamesResultPart reports whether a heading is that of a test, or of its value, sign, unit or limits.
func (h Heading) NamesResultPart() bool {
	const ofResult = Result | Observation | Test | Value
	switch {
	case len(h.Unknown) > 0:
		return false
	case h.HasAny(Unit | Sign):
		return (ofResult | Unit | Sign | Code | Name | Original).HasAll(h.Concepts)
	case h.HasAny(Low | High):
		return (ofResult | Low | High | Reference).HasAll(h.Concepts)
	case h.HasAny(Value | Result):
		isNumbered := h.HasAny(ID) && !h.HasAll(Value|Numeral) // result_no, but not value_num
		return (ofResult | Numeral | ID).HasAll(h.Concepts) && !isNumbered
	}
	return h.HasAny(Test|Code) && (Test | Observation | Code | Name).HasAll(h.Concepts)
}

// NamesSamplingTime reports whether a heading is that of the time when a result's sample was taken.
func (h Heading) NamesSamplingTime() bool {
	const allowed = Time | Sampling | Sample | Result | Observation | Test
	return h.HasAny(Time|Sampling) && allowed.HasAll(h.Concepts) && len(h.Unknown) == 0
}

var groupName = regexp.MustCompile(`^(source|hospital|site|period|(year|quarter|month|week|day)+)(code|name)?$`)

// NamesGroup reports whether a heading is that of a hospital or a period, by which totals are divided.
func (h Heading) NamesGroup() bool { return groupName.MatchString(h.Letters) }
