package scan

// Options disables optimizations, for differential tests and assay_disable. The zero value enables all.
type Options struct {
	NoPruning     bool `disable:"pruning"`            // ignore statistics and bloom filters
	NoLateColumns bool `disable:"late_columns"`       // decode all columns before the filter
	NoHot         bool `disable:"page_cache"`         // bypass the page cache
	NoReadAhead   bool `disable:"read_ahead"`         // open and read only on demand
	NoSplits      bool `disable:"scan_splits"`        // never split a row group among readers
	NoTop         bool `disable:"top_n"`              // ignore Request.Top and Request.Order
	NoRuns        bool `disable:"runs"`               // return dictionary codes without run ends
	NoFilterOrder bool `disable:"filter_order"`       // evaluate every conjunct, in the order given
	NoStandIns    bool `disable:"preaggregation"`     // never pre-aggregate
	NoDictionary  bool `disable:"dictionaries"`       // return flat values instead of dictionary codes and constants
	NoKernels     bool `disable:"kernels"`            // compute the functions of a filter row by row
	NoCommon      bool `disable:"common_expressions"` // compute what a filter repeats each time
}
