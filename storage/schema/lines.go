package schema

// Of two rows of a file with the same key, the later line counts, even if the key is only added years later. Sorting
// would lose that order, so the segments of a sorted table store each row's line beside it. Neither SQL nor other
// engines see that column. Whoever rewrites such rows reads it, and passes it on as the last column of each batch.

// RowLineID is the internal BIGINT column whose values ascend in the order in which a delivery's rows were sent.
const RowLineID uint32 = 0xFFFF_FF07

// LineColumn describes the column RowLineID.
func LineColumn() Column { return Column{ID: RowLineID, Name: "_line", Type: TypeInt64} }

// PresumedLine stands in for the line of a row that was stored without one. It is right unless the table was sorted or
// partitioned at that time, and it orders only the rows of one segment.
func PresumedLine(position int64) int64 { return position - 1<<62 }

// IsPresumedLine reports whether a value of RowLineID goes back to PresumedLine.
func IsPresumedLine(line int64) bool { return line < 0 }

// KeepsLines reports whether the table's new segments store RowLineID.
func (t *Table) KeepsLines() bool { return len(t.SortBy) > 0 }
