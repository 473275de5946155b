package jsonschema

// publishedNames maps Go types to the names under which a release has published their schemas. Generated clients name
// their classes after the schemas, so a type that moves to another package keeps its name here. It is never modified.
var publishedNames = map[string]string{
	"check.Checks":          "ingest.Checks",
	"keys.Versions":         "ingest.Versions",
	"keys.VersionsRequest":  "ingest.VersionsRequest",
	"profile.Doubtful":      "ingest.Doubtful",
	"profile.Mapping":       "ingest.Mapping",
	"profile.Remembered":    "ingest.Remembered",
	"profile.SourceRecord":  "ingest.SourceRecord",
	"profile.Test":          "ingest.Test",
	"receipt.ByteLedger":    "ingest.ByteLedger",
	"receipt.Change":        "ingest.ReceiptChange",
	"receipt.Column":        "ingest.ReceiptColumn",
	"receipt.Comparison":    "ingest.Comparison",
	"receipt.Cut":           "ingest.Cut",
	"receipt.Difference":    "ingest.Difference",
	"receipt.Month":         "ingest.Month",
	"receipt.Notation":      "ingest.Notation",
	"receipt.Receipt":       "ingest.Receipt",
	"receipt.Results":       "ingest.Results",
	"receipt.Segment":       "ingest.ReceiptSegment",
	"receipt.StatementNote": "ingest.StatementNote",
	"receipt.StoredRecord":  "ingest.StoredRecord",
	"rewrite.Retyped":       "ingest.Retyped",
}
