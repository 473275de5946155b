// Package unpack finds the table inside an upload: a member of a ZIP archive, a sheet of a workbook, or the upload
// itself. Several members or sheets with the same header are joined into one file. Start with [Open].
// A FHIR Bundle becomes JSON Lines of its Observations.
// [List] names them instead, for an upload that becomes several deliveries.
//
// An archive is spooled to disk, because its directory is at the end. Members are never extracted under their own
// names. No goroutine outlives Open.
package unpack
