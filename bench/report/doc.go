// Package report scores a benchmark run and renders it as versioned JSON, a text table, an SVG plot or Markdown. Start
// with Result. The package starts no goroutines.
package report
