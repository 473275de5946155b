package profile

// MissingKey is the load option that says what becomes of a file without its table's key column. It is not among the
// recalledOptions, which last until they are changed: a record has it only while the source's files lack that column.
const MissingKey = "missing_key"

// GenerateKeys is the value of MissingKey that gives each row a key of its own.
const GenerateKeys = "generate"
