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
			Doc:       "share of the partition's rows that are not after this one or its peers",
		},
		{
			Name:      "dense_rank",
			Signature: "DENSE_RANK() OVER w",
			Doc:       "number of the row's group of peers in its partition, from 1",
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
			Doc: "x of the row n before this one, 1 when n is left out; the default, or NULL, where " +
				"there is none",
			Values: 1,
			Number: true,
			Nulls:  true,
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
			Doc:       "x of the row n after this one, 1 when n is left out; the default, or NULL, where there is none",
			Values:    1,
			Number:    true,
			Nulls:     true,
		},
		{
			Name:      "nth_value",
			Signature: "NTH_VALUE(x, n) [FROM LAST] [IGNORE NULLS] OVER w",
			Doc:       "x of the n-th row of the frame, with FROM LAST from its end; NULL where it has fewer",
			Values:    1,
			Number:    true,
			Framed:    true,
			Nulls:     true,
		},
		{
			Name:      "ntile",
			Signature: "NTILE(n) OVER w",
			Doc:       "number from 1 to n of the row's bucket, the partition cut into n buckets as even as can be",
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
			Doc:       "one more than the partition's rows before this one and its peers",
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
