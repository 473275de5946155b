package window

import "strings"

// Definition describes a non-aggregate window function for the binder and the documentation.
type Definition struct {
	Name      string
	Signature string
	Doc       string
	Values    int  // expression arguments, not counting the default of LAG and LEAD
	Number    bool // takes a constant integer after them
	Framed    bool // reads its frame rather than the whole partition
	Nulls     bool // takes IGNORE NULLS
}

// Functions returns the non-aggregate window functions, sorted by name.
func Functions() []Definition {
	return []Definition{
		{
			Name:      "cume_dist",
			Signature: "CUME_DIST() OVER w",
			Doc:       "fraction of the partition's rows up to and including this row and its peers",
		},
		{
			Name:      "dense_rank",
			Signature: "DENSE_RANK() OVER w",
			Doc:       "rank of the row in its partition, from 1, without gaps after ties",
		},
		{
			Name:      "first_value",
			Signature: "FIRST_VALUE(x) [IGNORE NULLS] OVER w",
			Doc:       "x of the first row of the frame",
			Values:    1,
			Framed:    true,
			Nulls:     true,
		},
		{
			Name:      "lag",
			Signature: "LAG(x [, n [, default]]) [IGNORE NULLS] OVER w",
			Doc:       "x from n rows earlier (1 if omitted); the default, or NULL, if there is no such row",
			Values:    1,
			Number:    true,
			Nulls:     true,
		},
		{
			Name:      "last_value",
			Signature: "LAST_VALUE(x) [IGNORE NULLS] OVER w",
			Doc:       "x of the last row of the frame",
			Values:    1,
			Framed:    true,
			Nulls:     true,
		},
		{
			Name:      "lead",
			Signature: "LEAD(x [, n [, default]]) [IGNORE NULLS] OVER w",
			Doc:       "x from n rows later (1 if omitted); the default, or NULL, if there is no such row",
			Values:    1,
			Number:    true,
			Nulls:     true,
		},
		{
			Name:      "nth_value",
			Signature: "NTH_VALUE(x, n) [FROM LAST] [IGNORE NULLS] OVER w",
			Doc:       "x of the n-th row of the frame, from its end with FROM LAST; NULL if there is none",
			Values:    1,
			Number:    true,
			Framed:    true,
			Nulls:     true,
		},
		{
			Name:      "ntile",
			Signature: "NTILE(n) OVER w",
			Doc:       "the row's bucket, 1 to n, when the partition is divided as evenly as possible",
			Number:    true,
		},
		{
			Name:      "percent_rank",
			Signature: "PERCENT_RANK() OVER w",
			Doc:       "(RANK() - 1) / (rows of the partition - 1), 0 in a partition of one row",
		},
		{
			Name:      "rank",
			Signature: "RANK() OVER w",
			Doc:       "rank of the row in its partition, from 1, with gaps after ties",
		},
		{Name: "row_number", Signature: "ROW_NUMBER() OVER w", Doc: "number of the row in its partition, from 1"},
	}
}

// Lookup finds a window function by name, in any case.
func Lookup(name string) (Definition, bool) {
	for _, d := range Functions() {
		if strings.EqualFold(d.Name, name) {
			return d, true
		}
	}
	return Definition{}, false
}
