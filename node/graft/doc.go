// Package graft puts the rows of a backup under the newest rules. [Newest] changes a catalog that is being restored,
// and returns a [Note] for each difference. It runs no goroutines.
//
// Records and documents are treated by their class in the catalog's table of kinds. Tables and views are no records,
// and fall into three groups:
//
//   - Views, releases and lists are rules themselves, and are taken whole from the newest state.
//   - Other tables keep the backup's rows and columns, under their newest names, traits and settings.
//   - What was dropped after the backup returns without its grants.
//
// The newest grants were never meant for a column or table that had been dropped. If anybody would gain by its return,
// it is closed; see [access.Restoration].
//
// A catalog may be grafted again with a still later state, as happens at the first start of a restored node.
package graft
