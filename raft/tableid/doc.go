// Package tableid chooses the ID of a new table before the command that creates the table is proposed.
//
// Segments and access rules are written under the ID first, so that work is wasted if another table takes the ID
// meanwhile. The catalog accepts any unused ID and refuses a taken one. Choosing therefore needs no consensus: it only
// has to make collisions rare.
//
// [Allocator] serves loads, of which many may create tables at the same moment. [Spread] serves a single statement,
// and a load that has lost its ID.
package tableid
