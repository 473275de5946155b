// Package receipt defines the account that every delivery gives of itself, and reads it back.
//
// A [Receipt] says how many records came in, what became of each, how the file was read and what was unusual about it.
// It is stored as JSON beside the delivery's segments. The receipt and the rejected lines are the delivery's side
// files. They are written before the commit, so a [Reader] adds what only the catalog knows, such as the commit's
// index.
//
//	receipt.go, findings.go, record.go, statement.go   the types
//	describe.go, measure.go                            make a receipt from new rows, or from stored ones
//	version.go, months.go                              carry it into a next version; add up an export's months
//	reader.go, columns.go, audit.go                    read side files, and check them against the catalog
//	redact.go                                          hide from one reader what its rights do not cover
//	scrub.go                                           remove erased patients for good
//
// A receipt quotes cells, so it is patient data. Call [Receipt.Redact] before one leaves the node. The JSON names are
// both a stored format and a public interface: add members, and never rename one.
package receipt
