package finding

// Kind is one entry of the list. Receipts store it, so its values never change.
type Kind string

// The kinds, with the most harmful first.
const (
	ExchangedIdentifiers Kind = "exchanged-identifiers" // readers would see patients' numbers in another column
	DamagedIdentifiers   Kind = "damaged-identifiers"   // a patient, a key or a test is spelled otherwise than before
	MissingIdentifiers   Kind = "missing-identifiers"   // a result has no patient, test or time
	CollidingKeys        Kind = "colliding-keys"        // different results have one key
	DroppedResults       Kind = "dropped-results"       // the file would remove results
	MisreadNumber        Kind = "misread-number"
	MisreadDate          Kind = "misread-date"
	Subtotal             Kind = "subtotal"
	ChangedUnit          Kind = "changed-unit"
	CancelledResults     Kind = "cancelled-results" // they would count
	EmptyMonth           Kind = "empty-month"
	HalfMonth            Kind = "half-month"
	DoubledMonth         Kind = "doubled-month"
	MisplacedMonth       Kind = "misplaced-month"
	DeclaredCheck        Kind = "declared-check" // the file fails a check that a steward has set for the table
)

// Kinds returns the whole list, with the most harmful kind first.
func Kinds() []Kind {
	return []Kind{
		ExchangedIdentifiers, DamagedIdentifiers, MissingIdentifiers, CollidingKeys, DroppedResults, MisreadNumber,
		MisreadDate, Subtotal, ChangedUnit, CancelledResults, EmptyMonth, HalfMonth, DoubledMonth, MisplacedMonth,
		DeclaredCheck,
	}
}

// Finding is one reason to hold a file.
type Finding struct {
	Kind Kind   `json:"kind"`
	Text string `json:"text"` // it may quote cells
}
