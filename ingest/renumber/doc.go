// Package renumber follows results from one patient number to another, so that opt-outs and erasures can follow too.
//
// No table records who has become whom, since such a record would itself have to be erased. The stored rows tell: a key
// ties the versions of a result together (by_key.go), and so does the difference between a delivery before and after an
// UPDATE (by_update.go, difference.go, pair.go). So that hardly any difference is needed, a [Recorder] stores keyed
// hashes of the numbers that an UPDATE changes (record.go). A missing record is worked out once (work_out.go).
// Equal cells link two UPDATEs whose common number was erased (erased_link.go).
//
// The rows do not tell whether a move was a mix-up, so the catalog lists the commits that were declared one
// (mix_up.go).
//
// A [Finder] looks back from some patients to the [Earlier] versions of their results, ahead to the numbers that
// they have become, and to the moves that a commit would make.
//
// The package writes only those records, checks no rights, and runs no goroutines.
package renumber
