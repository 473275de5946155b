// Package jsondoc navigates and compares JSON documents with MySQL's semantics.
//
// [Validate] checks a document once; [Members] and [Path] then walk it as text. Every value is a subslice of the
// document, so nothing is copied and a value's offset identifies it. Only [Comparer] needs decoded trees. Nesting is
// limited to 100 levels, as in MySQL, which bounds recursion.
package jsondoc
