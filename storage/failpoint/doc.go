// Package failpoint marks the steps at which a crash must not lose data. In a normal build, Hit compiles to nothing.
// With the build tag failpoint, the process kills itself at the step named by ASSAY_FAILPOINT, so tests can cover
// narrow windows that a randomly timed kill would miss.
//
// Test it with: make test PKG=./cmd/assay RUN=TestStepsAreListed
package failpoint
