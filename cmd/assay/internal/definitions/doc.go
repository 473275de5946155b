// Package definitions turns a cluster's definitions into YAML files and back. It is a client of the HTTP API, so every
// read and change is authorized and audited like any other. It starts no goroutines.
//
// [Export] writes the files. [NewPlan] compares files with a cluster, and [Plan.Apply] makes the changes.
//
// A plan comes from a rehearsal on an empty scratch node, which first gets the cluster's definitions and then the
// files. That needs no second copy of the server's rules, and answers three questions before anything real changes:
//   - whether the files are right, down to the columns that a view names;
//   - whether they would open data through a grant that only the cluster has (leftover.go);
//   - what differs, because the node returns each definition in its stored spelling.
//
// A second rehearsal finds the steps (sequence.go). After each, a reader sees only what the old or the new definitions
// show, so a run may stop anywhere.
//
// To add a kind, implement definition, list it in kinds, and call its reader from read.
//
// Test it with: make test PKG=./cmd/assay RUN='TestDefinitions|TestApply'
package definitions
