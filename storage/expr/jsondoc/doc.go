// Package jsondoc navigates and compares JSON documents with MySQL's semantics.
//
// [Validate] checks a document, as a [Path] does itself; [Members] then walks it as text. Every value is a subslice of
// the document: nothing is copied, and a value's offset identifies it. Nesting is limited to 100 levels, as in MySQL,
// which bounds recursion.
package jsondoc
