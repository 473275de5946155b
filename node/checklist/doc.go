// Package checklist says what remains before a platform is fit for patients' data. The console shows the list, and
// assay doctor prints it.
//
// An open step is no problem of the cluster, which works without it. The package has no state and no goroutines.
package checklist
