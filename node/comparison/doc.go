// Package comparison gives each hospital its own figures beside the quartiles over all hospitals.
//
// [Comparer.Compute] stores the rounded quartiles of a period, and nothing about any one hospital. It does so once:
// the difference between two versions could be one hospital's figure. [Comparer.Report] adds a hospital's own figures
// from its rows as they are now, so corrections and erasures reach those. A schedule decides when to compute, and is
// the switch. The package has no state and no goroutines.
package comparison
