// Package study takes a study from its application to its end.
//
// A study is one record. It holds the [Spec] that was approved and the one that is applied for, and what the hospitals
// have answered. Whenever it changes, the same command rewrites the study's role, whose terms imply its rules (see
// [access.StudyTerms]). So there is no second system of rights, and no moment in which record and rights disagree.
//
//	spec.go      what a study asks for, and when that is more than before
//	store.go     the record, and the role that follows from it
//	apply.go     applying, rejecting, ending, and the hospitals' answers
//	applicant.go who may change a study
//	review.go    what a steward sees; approve.go puts it in force
//	narrow.go    what becomes of its tables when it gets less
//	rules.go     the demand for consent; reconcile.go applies decisions that release 0.4 has left undone
//	agenda.go    what awaits stewards, members and hospitals
//	cohort.go    counting a cohort, also as a release
//	extract.go   keeping an extract; download.go sends it
//
// A cohort is fixed at the approval, as a private list in the study's database. An extract is a set of private tables
// there, which members can only read. Opt-outs and erasures reach both as they reach any copy.
//
// The package has no state and no goroutines.
package study
