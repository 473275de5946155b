// Package subject says when two cells mean the same person.
//
// A person's key is the [Canonical] form of their identifier, with its source in front ([AppendKey]) where sources
// number people independently. Lists, pseudonyms, counts, releases, erasure and the filters of segments all compare
// people by it. Stored hashes depend on every form in this package, so none may change. It runs no goroutines.
package subject
