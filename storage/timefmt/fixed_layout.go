package timefmt

import "strings"

// fixedLayout is the fast path for formats made of literals and zero-padded numbers. It reads fields at known offsets:
// for %d.%m.%Y, the day at 0, the month at 3, the year at 6, and points at 2 and 5. Text that does not fit, such as
// 1.2.2025, goes to dateReader.
type fixedLayout struct {
	size     int
	offsets  [len(fixedSpecs)]int // -1 for an absent field
	literals []fixedLiteral
}

type fixedLiteral struct {
	offset int
	char   byte
}

const fixedSpecs = "YmdHis"

// newFixedLayout returns nil if a complete format has other specifiers or repeats one.
func newFixedLayout(format string) *fixedLayout {
	l := &fixedLayout{offsets: [...]int{-1, -1, -1, -1, -1, -1}}
	if strings.Contains(format, "%%") {
		return nil
	}

	format = strings.NewReplacer("%T", "%H:%i:%s", "%S", "%s").Replace(format)
	for i := 0; i < len(format); i++ {
		if format[i] != '%' {
			l.literals = append(l.literals, fixedLiteral{l.size, format[i]})
			l.size++
			continue
		}

		i++
		field := strings.IndexByte(fixedSpecs, format[i])
		if field < 0 || l.offsets[field] >= 0 {
			return nil
		}
		l.offsets[field] = l.size
		if l.size += 2; format[i] == 'Y' {
			l.size += 2
		}
	}
	return l
}

// read fills c from the start of text and reports whether it has the layout. It does not check ranges.
func (l *fixedLayout) read(text []byte, c *Clock) bool {
	if len(text) < l.size {
		return false
	}
	for _, literal := range l.literals {
		if text[literal.offset] != literal.char {
			return false
		}
	}

	var largest byte // above 9 if any byte is not a digit
	pair := func(offset int) int {
		if offset < 0 {
			return 0
		}
		hi, lo := text[offset]-'0', text[offset+1]-'0'
		largest = max(largest, hi, lo)
		return int(hi)*10 + int(lo)
	}
	at := &l.offsets
	c.Year, c.Month, c.Day = pair(at[0])*100+pair(at[0]+2), pair(at[1]), pair(at[2])
	c.Hour, c.Minute, c.Second = pair(at[3]), pair(at[4]), pair(at[5])
	return largest <= 9
}
