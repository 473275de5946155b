package profile

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/loadoption"
)

// Reading says what the headings of a file mean. It is the value of columns=, where an object stands for a test:
//
//	{"PatNr": "patient", "Note": null, "K": {"unit": "mmol/L"}}
type Reading struct {
	Columns ColumnMap `json:"columns"`
	Tests   Tests     `json:"tests,omitempty"`
}

// ParseReading parses columns=, which is a list such as PatNr:patient_id|Notiz: or a JSON object.
func ParseReading(text string) (r Reading, err error) {
	bad := loadoption.BadValue("columns", text, "FILE_NAME:TABLE_NAME pairs separated by |, or a JSON object")
	var isValid bool
	switch {
	case text == "":
		return r, nil
	case text[0] == '{':
		r, isValid = parseObject(text)
	default:
		r.Columns, isValid = parsePairs(text)
	}
	if !isValid {
		return r, bad
	}
	if err := r.Columns.Validate(); err != nil {
		return r, err
	}
	return r, r.Tests.validate()
}

func parseObject(text string) (_ Reading, isValid bool) {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &members) != nil {
		return Reading{}, false
	}
	r := Reading{Columns: ColumnMap{}, Tests: Tests{}}
	for heading, value := range members {
		var column *string
		var test Test
		switch {
		case json.Unmarshal(value, &column) == nil:
			r.Columns[heading] = column
		case json.Unmarshal(value, &test) == nil:
			r.Tests[heading] = test
		default:
			return r, false
		}
	}
	return r, true
}

// String is the inverse of ParseReading.
func (r Reading) String() string {
	if len(r.Tests) == 0 {
		return r.Columns.String()
	}
	members := map[string]any{}
	for heading, column := range r.Columns {
		members[heading] = column
	}
	for heading, test := range r.Tests {
		members[heading] = test
	}
	text, _ := json.Marshal(members) // strings always encode
	return string(text)
}

// IsEmpty reports whether the reading mentions no heading.
func (r Reading) IsEmpty() bool { return len(r.Columns)+len(r.Tests) == 0 }

// Over returns a copy of r, plus the defaults for the headings that r does not mention.
func (r Reading) Over(defaults Reading) Reading {
	merged := Reading{r.Columns.Over(defaults.Columns), Tests{}}
	maps.Copy(merged.Tests, defaults.Tests)
	for heading := range r.Columns {
		maps.DeleteFunc(merged.Tests, func(other string, _ Test) bool { return dialect.SameName(heading, other) })
	}
	for heading, test := range r.Tests {
		isSame := func(other string) bool { return dialect.HeadingKey(heading) == dialect.HeadingKey(other) }
		maps.DeleteFunc(merged.Tests, func(other string, _ Test) bool { return isSame(other) })
		maps.DeleteFunc(merged.Columns, func(other string, _ *string) bool {
			return dialect.SameName(heading, other) || test.IsBeside(other)
		})
	}
	maps.Copy(merged.Tests, r.Tests)
	return merged
}

// Within returns the entries that concern a header. The columns= of a batch of files may cover several headers.
func (r Reading) Within(header []string) Reading {
	within := Reading{r.Columns.Within(header), Tests{}}
	keys := map[string]bool{}
	for _, heading := range header {
		keys[dialect.HeadingKey(heading)] = true
	}
	for heading, test := range r.Tests {
		if keys[dialect.HeadingKey(heading)] {
			within.Tests[heading] = test
		}
	}
	return within
}

// TestHeadings returns the HeadingKey of each test, and of the headings that belong to one.
func (all Tests) TestHeadings() map[string]bool {
	keys := map[string]bool{}
	for heading, test := range all {
		keys[dialect.HeadingKey(heading)] = true
		for beside := range test.Columns {
			keys[dialect.HeadingKey(beside)] = true
		}
	}
	return keys
}

// IsBeside reports whether a heading has the test's unit, flag or limit.
func (t Test) IsBeside(heading string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(t.Columns)), func(beside string) bool {
		return strings.EqualFold(beside, heading)
	})
}
