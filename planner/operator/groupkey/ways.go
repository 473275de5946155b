package groupkey

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	wayOneKey            = ways.Taken("group keys: one column")
	wayOneKeyMerged      = ways.Merged("group keys: one column", "itself")
	wayKeyDictionary     = ways.Taken("group keys: dictionary codes")
	wayKeyDictionaryLate = ways.EnteredLate("group keys: dictionary codes")
	wayKeyDictionaryLeft = ways.LeftEarly("group keys: dictionary codes")
	wayRangeIndex        = ways.Taken("group keys: direct index of integers")
	wayRangeIndexLate    = ways.EnteredLate("group keys: direct index of integers")
	wayRangeIndexLeft    = ways.LeftEarly("group keys: direct index of integers")
	wayPacked            = ways.Taken("group keys: packed")
	wayPackedLeft        = ways.LeftEarly("group keys: packed")
	wayPackedMerged      = ways.Merged("group keys: packed", "itself")
	wayPackedWithBytes   = ways.Merged("group keys: packed", "byte strings")
	wayRepacked          = ways.Taken("group keys: repacked in wider fields")
	wayRangeCodes        = ways.Taken("group keys: range codes")
	wayRangeCodesLeft    = ways.LeftEarly("group keys: range codes")
	wayRangeCodesMerged  = ways.Merged("group keys: range codes", "interned codes")
	wayPackedIndex       = ways.Taken("group keys: direct index of codes")
	wayPackedIndexLate   = ways.EnteredLate("group keys: direct index of codes")
	wayPackedIndexLeft   = ways.LeftEarly("group keys: direct index of codes")
	wayKeyPair           = ways.Taken("group keys: two dictionaries at once")
	wayByteKeys          = ways.Taken("group keys: byte strings")
	wayByteKeysLate      = ways.EnteredLate("group keys: byte strings")
	wayByteKeysMerged    = ways.Merged("group keys: byte strings", "itself")
	wayBytesWithPacked   = ways.Merged("group keys: byte strings", "packed")

	wayHashLogWithOne    = ways.Merged("row log: by hash", "one column")
	wayHashLogWithPacked = ways.Merged("row log: by hash", "packed")
	wayHashLogWithBytes  = ways.Merged("row log: by hash", "byte strings")
	wayDenseLogWithOne   = ways.Merged("row log: by number", "one column")
	wayUUIDKeys          = ways.Taken("row log: UUIDs as numbers")
	wayInlineTexts       = ways.Taken("row log: texts inline")
)
