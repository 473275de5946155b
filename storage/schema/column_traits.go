package schema

import "strings"

// ColumnTraits say what a column means beyond its type. Segments know nothing of them. A definition that has any needs
// format level 4. The catalog stores them as this JSON: add members at the end, and omit empty ones.
type ColumnTraits struct {
	Default   string   `json:"default,omitempty"`   // an SQL expression for a write that gives no value
	Collation string   `json:"collation,omitempty"` // of a VARCHAR, in lower case
	Duration  Duration `json:"duration,omitempty"`  // what a VARCHAR is the text of
}

// Duration names a type that segments lack. Its values are stored as text, and queries read them as that type.
type Duration string

var durationKinds = map[Duration]Kind{"time": Time, "interval": Interval, "months": MonthInterval}

// DurationOf returns the Duration for a type, or "" if it is none.
func DurationOf(t Type) Duration {
	for d, kind := range durationKinds {
		if kind == t.Kind {
			return d
		}
	}
	return ""
}

// Type returns TypeNull unless d is valid.
func (d Duration) Type() Type { return Type{Kind: durationKinds[d]} }

// HasTraits reports whether the column has any.
func (c Column) HasTraits() bool { return c.ColumnTraits != ColumnTraits{} }

// SetConstantDefault makes a value, given as its text, the default.
func (c *ColumnTraits) SetConstantDefault(text string) {
	c.Default = QuoteText(text)
}

// ConstantDefault is the inverse of SetConstantDefault. It reports false if the default is computed, or missing.
func (c ColumnTraits) ConstantDefault() (text string, ok bool) {
	if len(c.Default) < len("''") {
		return "", false
	}
	text = strings.NewReplacer(`''`, `'`, `\\`, `\`).Replace(c.Default[1 : len(c.Default)-1])
	var again ColumnTraits
	again.SetConstantDefault(text)
	return text, again.Default == c.Default
}
