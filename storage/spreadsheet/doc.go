// Package spreadsheet reads and writes Excel workbooks (ECMA-376, .xlsx) as streams.
//
// [Open] returns a [Workbook], whose sheets are read as CSV, so that titles, headers, types and rejects are handled as
// in any other file. A [Sheet] also reports what CSV cannot say: hidden columns, Text cells and merged ranges.
//
// The plain CSV of a sheet, which has every stored cell but no superscripts or zones, identifies the delivery. A
// workbook that was merely saved again is thus a duplicate, and the plain CSV must not change between releases.
//
// [Writer] writes a workbook, and [IsFormula] guards CSV meant for spreadsheets.
//
// The package does not use excelize, whose row iterator hides the type and format of cells and takes an XML error for
// the end of the sheet. It starts no goroutines.
package spreadsheet
