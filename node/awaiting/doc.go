// Package awaiting finds what needs a person's attention: what a hospital owes ([Owed]), held and declined files, and
// the applications, decisions and ends of studies.
//
// A [Survey] derives the items from the catalog, so an item goes away as soon as anybody has dealt with it. The console
// lists them, and the leader's [Mailer] sends each to an address once. Only what has been mailed is stored.
//
// An item names tables, hospitals and studies, the last by their titles if those are plain text. It never quotes a
// file's name, a reason or a purpose, in which somebody could have written about a patient.
package awaiting
