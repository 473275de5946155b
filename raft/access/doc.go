// Package access decides who may do what. Whatever is not granted is denied.
//
// A [Policy] is one immutable version of all users, roles, grants, row policies and masks. A [Principal] is an
// authenticated caller, carried in a context. Together they give [Rights], which make every decision. The [Store] reads
// the policy from the catalog's records and changes it through an [Edit]. The package starts no goroutines.
//
// What allows combines only along one chain of roles, and gives one [Part] of a table. What restricts applies to all of
// a user's parts, except a hospital's own rows. A [TableView] is the union of the parts.
//
// Every table starts closed to analysts and hospitals (nominal.go), and one that seems to name patients is granted only
// once its subject is decided (personal.go). A grant without columns opens the harmless ones (plain_grant.go).
//
// A protected table implies rules of its own (protected.go), and a reader's history of a table about people begins
// where their sight of it last widened (sight.go). The role of a study implies rules too (study.go).
//
// Reusing a name never widens access. What allows is bound to an ID: a grant ends with its table or column, and a
// credential with its user. What restricts is bound to the name as well: a row policy or mask also applies to a
// recreated table, and denies access if it no longer fits.
package access
