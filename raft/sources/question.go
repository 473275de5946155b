package sources

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/raft/catalog"
)

// QuestionCode is the code of the warnings about a hospital's code.
const QuestionCode = "doubtful-source"

// maxQuestions bounds the warnings about one request.
const maxQuestions = 20

// Fold drops what people vary without meaning another code: case, blanks, punctuation and leading zeros. "St. Mary" and
// "stmary" fold alike, and so do "H-007" and "h7".
func Fold(code string) string {
	var out []rune
	for _, r := range strings.ToLower(code) {
		if !unicode.IsLetter(r) && !unicode.IsNumber(r) {
			continue
		}
		n := len(out)
		if unicode.IsDigit(r) && n > 0 && out[n-1] == '0' && (n == 1 || !unicode.IsDigit(out[n-2])) {
			out = out[:n-1]
		}
		out = append(out, r)
	}
	return string(out)
}

// Question returns a warning for each code that the list lacks. Without a list there are none.
func Question(snap *catalog.Snapshot, codes ...string) (warnings []string) {
	var listed map[string]string // by Fold
	for _, code := range codes {
		if _, ok := snap.Records(Kind).Get(code); ok || code == "" {
			continue
		}
		if listed == nil {
			listed = map[string]string{}
			for _, known := range Codes(snap) {
				listed[Fold(known)] = known
			}
		}
		if len(listed) == 0 {
			return nil
		}

		text := fmt.Sprintf("source %.80q is not on the list of hospitals", code)
		if near, ok := listed[Fold(code)]; ok {
			text += fmt.Sprintf("; did you mean %q? The two count as different hospitals", near)
		} else {
			text += "; check the code, or have a steward add it"
		}
		warnings = append(warnings, text)
	}
	return limitQuestions(warnings)
}

// QuestionTwins returns a warning for each new entry whose code nearly equals another.
func QuestionTwins(snap *catalog.Snapshot, added []Source) (warnings []string) {
	listed := map[string]string{}
	for _, known := range Codes(snap) {
		listed[Fold(known)] = known
	}
	for _, s := range added {
		if _, known := snap.Records(Kind).Get(s.Code); known {
			continue
		}
		if near, ok := listed[Fold(s.Code)]; ok && !slices.Contains(s.DistinctFrom, near) {
			warnings = append(warnings, fmt.Sprintf("%q nearly equals %q; the two count as different hospitals",
				s.Code, near))
		}
		listed[Fold(s.Code)] = s.Code
	}
	return limitQuestions(warnings)
}

func limitQuestions(warnings []string) []string {
	if more := len(warnings) - maxQuestions; more > 1 {
		return append(warnings[:maxQuestions], fmt.Sprintf("%d more codes are in doubt", more))
	}
	return warnings
}
