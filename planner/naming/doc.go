// Package naming finds the saved SQL that names a patient, so that it reaches only those who read identifiers in clear.
//
// SQL names a patient if it compares a table's subject, or a text column such as surname, with a constant of its own
// text or with a saved value of a parameter. The column may pass through functions, aliases, CTEs and views on the way.
// A [Reader] answers for one principal. Callers ask it whenever they show a text, since rights and tables change after
// the text was saved.
//
// The analysis reads the syntax and does not bind it: a text goes on naming its patient after its table was dropped,
// and a bound plan no longer says which constants come from the text. It follows columns by their names alone, so in
// doubt it finds a patient. It prevents accidents, and does not read comments or titles.
//
// The package has no state and no goroutines.
package naming
