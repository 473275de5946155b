// Package units finds where a bound plan may mix the units of a table's results, or leave out those that are not
// mapped to a standard unit.
//
// [Check] follows the value and the unit (see measure.Columns) from each scan up the plan. An aggregate or comparison
// of the value is safe if the unit is a grouping key, or if a condition allows only one. Otherwise it becomes a doubt,
// whose probe counts the units of the rows. [Unmapped] is about the standard view.
//
// Only package bind calls it. It has no state and no goroutines.
//
// Test it with: make test PKG=./node
package units
