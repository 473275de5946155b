package profile

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// ColumnMap maps a file's column names to a table's. A nil value leaves the column out. Several names may fill one
// column, as a date and its time of day do. One name may fill two; see dialect.RangeTarget.
type ColumnMap map[string]*string

func parsePairs(text string) (_ ColumnMap, isValid bool) {
	m := ColumnMap{}
	for pair := range strings.SplitSeq(text, "|") {
		from, to, ok := strings.Cut(pair, ":")
		if last := strings.LastIndexByte(pair, ':'); ok && strings.HasPrefix(pair, jsonscan.PathPrefix) {
			from, to = pair[:last], pair[last+1:] // a path may select by a URL
		}
		if !ok {
			return nil, false
		}
		m[from] = nil
		to = strings.TrimSpace(to)
		if to != "" {
			m[from] = &to
		}
	}
	return m, true
}

// Lookup returns the target for a field that has one of the given names. It is empty if the field is left out.
func (m ColumnMap) Lookup(names ...string) (target string, found bool) {
	for _, name := range names {
		for from, to := range m {
			if dialect.SameName(from, name) {
				return *cmp.Or(to, new(string)), true
			}
		}
	}
	return "", false
}

// String returns the map as a value of columns=.
func (m ColumnMap) String() string {
	var pairs []string
	for _, from := range slices.Sorted(maps.Keys(m)) {
		to := *cmp.Or(m[from], new(string))
		if strings.ContainsAny(from+to, ":|{") {
			return m.JSON()
		}
		pairs = append(pairs, from+":"+to)
	}
	return strings.Join(pairs, "|")
}

// JSON returns the map with sorted keys, so equal maps give equal texts. It is part of a delivery's identity.
func (m ColumnMap) JSON() string {
	text, err := json.Marshal(m)
	if err != nil {
		panic("BUG: ingest: a column map does not marshal: " + err.Error())
	}
	return string(text)
}

// Validate refuses bad paths and column names.
func (m ColumnMap) Validate() error {
	for _, from := range slices.Sorted(maps.Keys(m)) {
		to := m[from]
		if _, ok := jsonscan.ParsePath(from); !ok && strings.HasPrefix(from, jsonscan.PathPrefix) {
			return errs.New(errs.Invalid, "bad-mapping", "%q is not a path like $.code.coding[0].code", from)
		}
		if to == nil {
			continue
		}
		// Only the table tells whether two dots are part of a name, so either reading will do.
		err := schema.ValidateName("column", *to)
		if low, high, isRange := strings.Cut(*to, schema.RangeSeparator); err != nil && isRange {
			err = cmp.Or(schema.ValidateName("column", low), schema.ValidateName("column", high))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Over returns a copy of m, plus the defaults for names that m does not mention.
func (m ColumnMap) Over(defaults ColumnMap) ColumnMap {
	merged := ColumnMap{}
	maps.Copy(merged, defaults)
	for from, to := range m {
		maps.DeleteFunc(merged, func(other string, _ *string) bool { return strings.EqualFold(from, other) })
		merged[from] = to
	}
	return merged
}

// Within returns the entries that concern a header. The columns= of a batch of files may cover several headers.
func (m ColumnMap) Within(header []string) ColumnMap {
	header = slices.Concat(header, dialect.NumberedHeadings(header))
	concerned := maps.Clone(m)
	maps.DeleteFunc(concerned, func(from string, _ *string) bool {
		names := func(name string) bool { return dialect.SameName(from, name) }
		return !strings.HasPrefix(from, jsonscan.PathPrefix) && !slices.ContainsFunc(header, names)
	})
	return concerned
}
