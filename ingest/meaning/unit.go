package meaning

import (
	"regexp"
	"strings"
)

const (
	unitPrefix = `(?:[kdcmµμunpf]|mc|м[кл]?|[нпфд])?`
	unitBase   = `(?:g|l|lit(?:er|re)|mol|eq|val|i?u|ie|ui|osm(?:ol)?|kat|m[23²³]?|s|г|л|моль|м?ед|ме)`
	unitWord   = `(?:%|‰|secs?|seconds?|sek|min|h|hr|d|mm ?\[?hg]?|kpa|°c|ratio|index|titer|titre|с|сек|ч)`
	unitAtom   = `(?:` + unitPrefix + unitBase + `|` + unitWord + `)`
	unitCount  = `(?:[x×*]? ?10 ?[\^*e]?[\d⁰¹²³⁴-⁹]+|1|[ktme]|cells|copies|cfu|mio|mill\pL*|thou\pL*|tsd|gpt|tpt)`
	unitBelow  = `[\d.,]* ?(?:` + unitAtom + `|[hl]pf|cu ?mm|cmm|day)`
)

var (
	// unitText is stricter than unitCell, since brackets also hold "fasting", "HGB" and "serum/plasma". A load has
	// replaced the slashes of a heading by underscores.
	unitText = regexp.MustCompile(`(?i)^(?:` + unitAtom + `|(?:` + unitAtom + `|` + unitCount + `)?(?: ?feu)?` +
		`(?: ?[/_] ?` + unitBelow + `)+(?: \pL+)?)$`)
	bracketAtEnd = regexp.MustCompile(`^(.+?)\s*[(\[（]([^()（）]+)[)\]）]$`)
	ratioAtEnd   = regexp.MustCompile(`^(.+?)(?:, *| +)([^\s,]*[/_]\S+)$`)
)

// CutUnit splits a heading such as "K (mmol/L)" or "K, mmol/L" into the test and its unit. Any other heading, such as
// "Glucose (fasting)", is the test as a whole.
func CutUnit(heading string) (test, unit string) {
	for _, pattern := range []*regexp.Regexp{bracketAtEnd, ratioAtEnd} {
		parts := pattern.FindStringSubmatch(heading)
		if parts == nil {
			continue
		}
		// (S) and (U) stand for serum and urine, and a small (s) for seconds.
		unit = strings.TrimSpace(parts[2])
		if isInitial := len(unit) == 1 && 'A' <= unit[0] && unit[0] <= 'Z'; !isInitial && unitText.MatchString(unit) {
			return parts[1], unit
		}
	}
	return heading, ""
}

func (c *column) hasUnitInHeading() bool {
	_, unit := CutUnit(c.Heading)
	return unit != ""
}
