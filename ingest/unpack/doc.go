// Package unpack finds the table inside an upload: a member of a ZIP archive, a sheet of a workbook, or the upload
// itself. Start with [Open].
//
// An archive is spooled to disk, because its directory is at the end. Members are never extracted under their own
// names. The package starts no goroutines.
package unpack
