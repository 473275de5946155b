// Package convert infers column types and turns scanned cells into typed vectors. A value is stored exactly or not at
// all: nothing is rounded or truncated, unless the [Rules] ask for it.
//
//	cell -> class (classify.go) -> Evidence (evidence.go) -> Decision (decide*.go) -> Plan -> vector (converter.go)
//
// An [Inference] counts the classes of cells per field. [Inference.Decide] weighs the counts of all fields together and
// explains each result with a [Note]. Counts add up, so a [Watch] lets a speculative load skip chunks that hold nothing
// new. Decisions rest on ratios and on which classes occur, never on counts or positions, so the size and order of a
// file do not change them.
//
// Repeated cells are looked up by their bytes (cell_table.go), and plain numbers are judged by their shape (shape.go).
// Both have AVX2 kernels, and leave every other cell to the general parsers.
//
// A [Converter] converts one csvscan.Chunk at a time, by column and without allocating per cell. It belongs to one
// goroutine; the converters of a load share a [Plan] and [Dictionaries]. The package starts no goroutines.
package convert
