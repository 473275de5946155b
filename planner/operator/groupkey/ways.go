package groupkey

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	wayEntryGroups       = ways.Taken("group keys: groups of dictionary entries")
	wayCoded             = ways.Taken("group keys: coded")
	wayCodedLeft         = ways.LeftEarly("group keys: coded")
	wayRepacked          = ways.Taken("group keys: repacked in wider fields")
	wayKeyDictionary     = ways.Taken("group keys: dictionary codes")
	wayKeyDictionaryLate = ways.EnteredLate("group keys: dictionary codes")
	wayKeyDictionaryLeft = ways.LeftEarly("group keys: dictionary codes")
	wayRangeCodes        = ways.Taken("group keys: range codes")
	wayRangeCodesLeft    = ways.LeftEarly("group keys: range codes")
	wayIdentifierCodes   = ways.Taken("group keys: range codes of identifiers")
	wayDirect            = ways.Taken("group keys: direct index")
	wayDirectLate        = ways.EnteredLate("group keys: direct index")
	wayHashedWords       = ways.Taken("group keys: hashed codes")
	wayHashed            = ways.Taken("group keys: hashed rows")
	wayPackedCopy        = ways.Taken("group keys: packed before a merge")
	wayDenseAbsorbed     = ways.Merged("row log: by number", "a table")
	wayIdentifierKeys    = ways.Taken("packed rows: identifiers as numbers")
	wayPackedDictionary  = ways.Taken("group keys: dictionary packed once")
	wayUUIDKeys          = ways.Taken("packed rows: UUIDs as numbers")
	wayInlineTexts       = ways.Taken("packed rows: long texts inline")
)
