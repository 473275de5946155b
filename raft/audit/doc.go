// Package audit records who did what, once the cluster has users. Start with [Log.Begin].
//
// Each node appends to a hash chain of its own, so writers never conflict. New entries are catalog records, which are
// replicated and mirrored like any other change. The leader seals old entries into compressed files in the mirror:
//
//	catalog  head/n1                           {"seq":5003,"hash":"c4…"}
//	catalog  entries/n1/…5001                  entries 5001 to 5003, committed together
//	catalog  sealed/n1                         {"seq":5000,"hash":"9b…"}
//	mirror   audit/n1/…5000-9b….ndjson.gz      entries 2501 to 5000; the first has "prev":"07…"
//	mirror   audit/n1/…2500-07….ndjson.gz      entries 1 to 2500
//
// Readers walk backwards from the head. The first entry of a file names the file before it, so the catalog needs no
// list of files. A restored backup continues the chains of the newest state.
//
// Besides who did what, an [Entry] says what was [Read], or has a [Rule] before and after a change. A hash covers the
// bytes of its line, so releases verify each other's entries whatever members those have. Entries share long lists
// of sources; see source_lists.go.
//
// A nil *Log records nothing, and neither does a nil *Action.
package audit
