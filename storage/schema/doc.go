// Package schema defines the data model: [Table], [Column], [Type], [Value], the partition [Transform], the [Segment]
// descriptor and the order-independent [ColumnHash].
//
// These are plain data, with no I/O. They are immutable once published; copy one to change it.
package schema
