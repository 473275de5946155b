// Package spreadsheet reads and writes Excel workbooks (ECMA-376, .xlsx) as streams.
//
// [Read] turns one worksheet into CSV, so that titles, headers, types and rejects are handled as in any other file.
// That CSV identifies the delivery: a workbook that was merely saved again is a duplicate, and the rendering of a cell
// must not change between releases. [Writer] writes a workbook, and [IsFormula] guards CSV meant for spreadsheets.
//
// The package does not use excelize, whose row iterator hides the type and format of cells and takes an XML error for
// the end of the sheet. It starts no goroutines.
package spreadsheet
