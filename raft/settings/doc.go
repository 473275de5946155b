// Package settings lets a table's settings follow when its columns are renamed or dropped, or when it is replaced.
// [catalog.SettingKinds] says which documents those are.
//
// A [Move] pairs the columns of two definitions. [Move.Propose] commits the new definition together with the settings,
// and [Move.Losses] names what cannot follow. [Rewrite] moves a single setting, also to an earlier definition.
//
// A new kind of setting needs an entry in rewriters. The bodies belong to packages on higher floors, so a rewriter
// changes only the members that name columns, and keeps all others as they are.
//
// The package has no state, and no goroutine outlives a call.
package settings
