// Package stored reads back what ingest has committed: it finds deliveries in a snapshot of the catalog, lists the
// segments that hold their rows, and scans those rows.
//
// A delivery is the unit of a commit: the rows of one file or one INSERT. Its rows need not be in its own segments,
// because compaction merges the segments of several deliveries, and a new version of a delivery shares the segments
// that did not change. [Segments] resolves both.
//
// The package checks no rights and has no state.
package stored
