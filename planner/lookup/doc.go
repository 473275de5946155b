// Package lookup replaces the joins that a reader never asked for by functions of one row.
//
// A standard view joins its mapping table three times, and a study joins its cohort. Both tables are small and seldom
// change. So an [Inliner] reads them while a query is planned, and puts them into the plan as constants, which a
// [Cache] keeps. A condition on a standard code then reaches the scan, and the scan can remember which rows are in a
// cohort. Whatever does not have the expected shape keeps its joins, which define the meaning.
//
// The package runs no goroutines.
//
// Test it with: make test PKG=./node
package lookup
