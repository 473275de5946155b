package convert

import (
	"bytes"
	"regexp"
)

const limitPattern = `([-+−]?(?:\d+(?:[.,]\d+)*|[.,]\d+))`

var (
	closedRange = regexp.MustCompile(`(?i)^` + limitPattern + `\s*(?:-|–|—|~|\.\.\.?|…|to|bis|tot|à|a)\s*` +
		limitPattern + `$`)
	openRange = regexp.MustCompile(`(?i)^(?:(<=?|≤|=<|< ?or ?=|up to|bis)|>=?|≥|=>|> ?or ?=|ab)\s*` +
		limitPattern + `$`)
)

// SplitRange returns the limits in a reference range such as 3.5-5.1, (70 - 100), <5 or >=60, as the cell spells them.
// An open range has only one. ok is false for any other text, such as "negative".
func SplitRange(cell []byte) (low, high []byte, ok bool) {
	cell = bytes.TrimSpace(bytes.Trim(bytes.TrimSpace(cell), "()[]"))
	if m := closedRange.FindSubmatch(cell); m != nil {
		return m[1], m[2], true
	}
	switch m := openRange.FindSubmatch(cell); {
	case m == nil:
		return nil, nil, false
	case m[1] != nil:
		return nil, m[2], true
	default:
		return m[2], nil, true
	}
}
