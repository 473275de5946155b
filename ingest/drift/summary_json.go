package drift

import (
	"encoding/json"
	"strconv"
	"strings"
)

// ParseSummary decodes a Summary from JSON. A load reads those of up to twelve earlier periods, since a rare test is
// seldom settled by the nearest, and encoding/json would take a tenth of a small load's time for that. So text in the
// very layout that encoding/json writes is read directly, and any other is left to that package.
//
// Unless wanted is nil, the series of other tests may be left out.
func ParseSummary(text string, wanted map[string]bool) (*Summary, error) {
	r := summaryReader{rest: text, wanted: wanted}
	if s := r.summary(); !r.failed && r.rest == "" {
		return s, nil
	}
	var s *Summary
	err := json.Unmarshal([]byte(text), &s)
	return s, err
}

// summaryReader consumes JSON from the left. After a failure, what it returns is meaningless.
type summaryReader struct {
	rest   string
	wanted map[string]bool
	failed bool
}

func (r *summaryReader) summary() *Summary {
	s := &Summary{Series: make([]Series, 0, len(r.wanted))}
	r.expect(`{"columns":{"test":`)
	s.Columns.Test = uint32(r.unsigned(32))
	r.expect(`,"value":`)
	s.Columns.Value = uint32(r.unsigned(32))
	if r.accept(`,"unit":`) {
		s.Columns.Unit = uint32(r.unsigned(32))
	}

	r.expect(`},"series":[`)
	for more := true; more && !r.failed; more = r.accept(",") {
		if key := r.key(); r.wanted == nil || r.wanted[key.Test] {
			s.Series = append(s.Series, r.series(key))
		} else {
			r.skipNumbers()
		}
	}
	r.expect("]")
	s.Overflow = r.accept(`,"overflow":true`)
	r.expect("}")
	return s
}

// key reads the beginning of a series.
func (r *summaryReader) key() (k Key) {
	r.expect(`{"test":`)
	k.Test = r.text()
	if r.accept(`,"unit":`) {
		k.Unit = r.text()
	}
	return k
}

// skipNumbers passes over the rest of a series, which has no text that could hold a brace.
func (r *summaryReader) skipNumbers() {
	r.rest = r.rest[max(strings.IndexByte(r.rest, '}'), 0):]
	r.expect("}")
}

// series reads the rest of a series.
func (r *summaryReader) series(k Key) Series {
	s := Series{Key: k}
	r.expect(`,"count":`)
	s.Count = int64(r.unsigned(63))

	if !r.accept(`,"quartiles":`) {
		r.expect("}")
		return s
	}
	for i, before := range [...]string{"[", ",", ","} {
		r.expect(before)
		x, err := strconv.ParseFloat(r.number(), 32)
		r.failed = r.failed || err != nil
		s.Quartiles[i] = float32(x)
	}
	r.expect("]}")
	return s
}

func (r *summaryReader) accept(literal string) (found bool) {
	r.rest, found = strings.CutPrefix(r.rest, literal)
	return found
}

func (r *summaryReader) expect(literal string) {
	if !r.accept(literal) {
		r.failed = true
	}
}

func (r *summaryReader) unsigned(bits int) uint64 {
	n, err := strconv.ParseUint(r.number(), 10, bits)
	r.failed = r.failed || err != nil
	return n
}

// number returns the characters of the next number.
func (r *summaryReader) number() (token string) {
	end := 0
	for end < len(r.rest) && (r.rest[end]-'0' <= 9 || strings.IndexByte(".-+e", r.rest[end]) >= 0) {
		end++
	}
	token, r.rest = r.rest[:end], r.rest[end:]
	return token
}

func (r *summaryReader) text() (s string) {
	quoted, escaped := r.rest, false
	r.expect(`"`)
	for i := 0; i < len(r.rest) && !r.failed; i++ {
		switch r.rest[i] {
		case '\\':
			escaped = true
			i++
		case '"':
			s, r.rest = r.rest[:i], r.rest[i+1:]
			if escaped {
				return r.unescape(quoted[:i+2])
			}
			return s
		}
	}
	r.failed = true
	return ""
}

func (r *summaryReader) unescape(quoted string) (s string) {
	if json.Unmarshal([]byte(quoted), &s) != nil {
		r.failed = true
	}
	return s
}
