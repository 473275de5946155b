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
//	cohort.go    counting a cohort, also as a release; count.go takes many counts with one statement
//	queries.go   the SQL for a cohort's patients, which within its own study are all; hospitals.go names the hospitals
//	extract.go   the extracts of a study; keep.go makes one, and download.go sends it
//	task.go      reviews, counts, approvals and extracts, in a request or as jobs; worker.go retries and clears up
//
// A cohort is fixed at the approval, as a private list in the study's database. An extract is a set of private tables
// there, which members can only read. Opt-outs and erasures reach both as they reach any copy.
//
// A [Task] is a few statements, and then one change of the study that checks the caller's rights again. As a job, it
// runs on the leader without the query timeout. The planner cuts its copies into pieces, and its counts and sorts are
// distributed queries. A checkpoint names each table before it is made, so the next leader can go on or clear up.
//
// The package has no state and no goroutines.
//
// Test it with: make test PKG=./node
package study
