package scan

// Options disables optimizations so that tests can show that results do not depend on them. Queries use the zero value.
type Options struct {
	NoPruning     bool // ignore statistics and bloom filters
	NoLateColumns bool // decode all columns before the filter
	NoHot         bool // bypass the page cache
	NoTop         bool // ignore Request.Top
	NoRuns        bool // return dictionary codes without run ends
	NoFilterOrder bool // evaluate every conjunct, in the order given
	NoStandIns    bool // never pre-aggregate
	NoDictionary  bool // return flat values instead of dictionary codes and constants
}
