package meaning

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/word"
)

var (
	statusCell     = regexp.MustCompile(`(?i)^(final|preliminary|amended|corrected|cancell?ed|entered.in.error)$`)
	cancellingWord = regexp.MustCompile(`^((result|test|order) )?(canc($|el)|(entered.?)?in.?error|error$|erroneous|` +
		`delet|void|withdr|retract|revoked|invalid|reject|wrong|storn|gelo?e?scht|ungue?ltig|widerruf|` +
		`zurue?ckgezogen|ann?ul|supprim|elimina|geannuleerd|vervallen|ingetrokken|makuler)`)
	yesWord = regexp.MustCompile(`^(1|x|y|j|t|yes|true|ja|oui|si)$`)
)

// hl7Cancellations are the statuses of HL7's table 0085 for a result that is deleted, wrong or cannot be obtained.
var hl7Cancellations = []string{"D", "W", "X"}

// Cancelling returns those values of a status column that withdraw a result.
func Cancelling(heading string, values []string) (cancelling []string) {
	isYesOrNo := parseHeading(heading).HasAny(word.Cancellation)
	isHL7 := slices.Contains(values, "F") // elsewhere D may mean "done"
	for _, value := range values {
		folded := word.Fold(value)
		if folded == "voided" && parseHeading(heading).HasAny(word.Sample) { // urine that was not taken by catheter
			continue
		}
		isCoded := isHL7 && slices.Contains(hl7Cancellations, value) || isYesOrNo && yesWord.MatchString(folded)
		if isCoded || cancellingWord.MatchString(folded) {
			cancelling = append(cancelling, value)
		}
	}
	return cancelling
}

// Withdrawing returns the values with which the Status column should withdraw a result: those of the sample, and the
// usual ones, since a sample seldom has any.
func (a *Assignment) Withdrawing() []string {
	c := a.holders[Status]
	if c == nil {
		return nil
	}
	usual := []string{"cancelled", "canceled", "entered-in-error", "deleted", "withdrawn", "storniert"}
	if c.words.HasAny(word.Cancellation) {
		usual = []string{"1", "true", "yes", "y"}
	} else if c.counts["F"] > 0 {
		usual = append(usual, hl7Cancellations...)
	}
	for _, value := range Cancelling(c.Heading, slices.Sorted(maps.Keys(c.counts))) {
		if !slices.ContainsFunc(usual, func(other string) bool { return strings.EqualFold(other, value) }) {
			usual = append(usual, value)
		}
	}
	return usual
}
