package mirror

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/schema"
)

// dataColumns returns the columns that are not encoded in the path.
func (d *ddl) dataColumns() []schema.Column {
	return slices.DeleteFunc(d.fileColumns(), func(c schema.Column) bool {
		return slices.ContainsFunc(d.table.PartitionBy, func(p schema.Transform) bool {
			return p.Kind == schema.Identity && p.Column == c.ID
		})
	})
}

// pathColumns returns the partition columns. Timestamps, months and days are declared as text, because not every engine
// parses them from a path exactly.
func (d *ddl) pathColumns() []schema.Column {
	var out []schema.Column
	for _, p := range d.table.PartitionBy {
		c := schema.Column{Name: partitionKey(d.table, p), Type: schema.TypeVarchar}
		switch i := d.table.ColumnByID(p.Column); p.Kind {
		case schema.Year, schema.Bucket:
			c.Type = schema.TypeInt32
		case schema.Identity:
			if t := d.table.Columns[i].Type; t.Kind != schema.Timestamp {
				c.Type = t
			}
		}
		out = append(out, c)
	}
	return out
}

// hiveType names a type for Athena, Trino and Spark. They lack unsigned integers, so those map to the next wider signed
// type.
func hiveType(t schema.Type, integer, text string) string {
	switch t.Kind {
	case schema.Boolean:
		return "boolean"
	case schema.Int8:
		return "tinyint"
	case schema.Int16, schema.Uint8:
		return "smallint"
	case schema.Int32, schema.Uint16:
		return integer
	case schema.Int64, schema.Uint32:
		return "bigint"
	case schema.Uint64:
		return "decimal(20,0)"
	case schema.Decimal:
		return fmt.Sprintf("decimal(%d,%d)", t.Precision, t.Scale)
	case schema.Double:
		return "double"
	case schema.Date:
		return "date"
	case schema.Timestamp:
		return "timestamp"
	}
	return text
}

// columnList writes "name type" lines.
func columnList(columns []schema.Column, quote func(string) string, typeName func(schema.Type) string) string {
	lines := make([]string, len(columns))
	for i, c := range columns {
		lines[i] = "  " + quote(c.Name) + " " + typeName(c.Type)
	}
	return strings.Join(lines, ",\n")
}

func hiveSQL(t schema.Type) string { return hiveType(t, "int", "string") }

func trinoSQL(t schema.Type) string {
	if t.Kind == schema.Timestamp {
		return "timestamp(6)"
	}
	return hiveType(t, "integer", "varchar")
}

func nameList(columns []schema.Column, quote func(string) string) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = quote(c.Name)
	}
	return strings.Join(names, ", ")
}

// hiveName returns a table name that a Hive metastore accepts.
func (d *ddl) hiveName() string {
	var b strings.Builder
	for _, r := range strings.ToLower(d.table.Name) {
		switch {
		case r >= 'a' && r <= 'z' || r >= '0' && r <= '9':
			b.WriteRune(r)
		case r < 0x80:
			b.WriteByte('_')
		default:
			fmt.Fprintf(&b, "u%x", r)
		}
	}
	return b.String()[:min(b.Len(), schema.MaxNameBytes)]
}

// hiveNotes starts the output with the ways in which the declared table differs from ours.
func (d *ddl) hiveNotes() *strings.Builder {
	var b strings.Builder
	if d.hiveName() != strings.ToLower(d.table.Name) {
		fmt.Fprintf(&b, "-- the table is named %s here: a metastore allows only a-z, 0-9 and _\n", d.hiveName())
	}
	if slices.ContainsFunc(d.table.PartitionBy, func(p schema.Transform) bool {
		return p.Kind == schema.Identity && d.table.Columns[d.table.ColumnByID(p.Column)].Type.IsText()
	}) {
		b.WriteString("-- partition values come from paths: empty text reads as NULL, and overlong text is cut\n")
	}
	return &b
}

// trinoColumns returns the data columns that Trino, and therefore Athena, can read, and notes the others.
func (d *ddl) trinoColumns(b *strings.Builder) []schema.Column {
	return slices.DeleteFunc(d.dataColumns(), func(c schema.Column) bool {
		omit := c.Type.Kind == schema.Uint32 || c.Type.Kind == schema.Uint64 ||
			strings.Contains(c.Name, ",") || c.Name != strings.TrimSpace(c.Name)
		if omit && settings.IsWithheld(d.table) {
			fmt.Fprintf(b, "-- omitted for its name or type: %q %s\n", c.Name, c.Type)
		} else if omit {
			fmt.Fprintf(b, "-- omitted for its name or type, but readable in the Iceberg view: %q %s\n", c.Name, c.Type)
		}
		return omit
	})
}

// uri returns the live prefix with a scheme. A bare path would be resolved against the engine's default file system.
func (d *ddl) uri(s3Scheme string) string {
	if rest, ok := strings.CutPrefix(d.base, "s3://"); ok {
		return s3Scheme + "://" + rest
	}
	return "file://" + d.base
}

// repair appends the statement that discovers new partitions.
func (d *ddl) repair(b *strings.Builder, statement string) {
	if len(d.table.PartitionBy) > 0 {
		b.WriteString("-- again whenever partitions were added or removed:\n" + statement)
	}
}

func (d *ddl) athena() string {
	b, name := d.hiveNotes(), backticks(d.hiveName())
	if d.url.Scheme == "file" {
		b.WriteString("-- Athena reads only S3: mirror to a bucket, or copy the directory to one and change LOCATION\n")
	}
	b.WriteString("-- run one statement at a time. Column names with characters beyond A-Z, 0-9 and _ can fail\n")
	columns := d.trinoColumns(b)
	fmt.Fprintf(b, "CREATE EXTERNAL TABLE %s (\n%s\n)\n", name, columnList(columns, backticks, hiveSQL))
	if p := d.pathColumns(); len(p) > 0 {
		fmt.Fprintf(b, "PARTITIONED BY (\n%s\n)\n", columnList(p, backticks, hiveSQL))
	}

	fmt.Fprintf(b, "STORED AS PARQUET\nLOCATION %s;\n", backslashLiteral(d.base))
	d.repair(b, "MSCK REPAIR TABLE "+name+";\n")
	return b.String()
}

func (d *ddl) trino() string {
	b, path := d.hiveNotes(), d.pathColumns()
	columns := append(d.trinoColumns(b), path...)
	if slices.ContainsFunc(columns, func(c schema.Column) bool { return c.Type.Kind == schema.Timestamp }) {
		b.WriteString("-- again in each session, or timestamps are rounded to milliseconds:\n" +
			"SET SESSION hive.timestamp_precision = 'MICROSECONDS';\n")
	}

	fmt.Fprintf(b, "CREATE TABLE hive.default.%s (\n%s\n)\nWITH (\n  format = 'PARQUET',\n  external_location = %s",
		doubleQuotes(d.hiveName()), columnList(columns, doubleQuotes, trinoSQL), literal(d.uri("s3")))
	if len(path) > 0 {
		fmt.Fprintf(b, ",\n  partitioned_by = ARRAY[%s]", nameList(path, literal))
	}

	b.WriteString("\n);\n")
	d.repair(b, "CALL hive.system.sync_partition_metadata('default', "+literal(d.hiveName())+", 'FULL');\n")
	return b.String()
}

func (d *ddl) spark() string {
	b, name, path := d.hiveNotes(), backticks(d.hiveName()), d.pathColumns()
	if d.url.Scheme == "s3" {
		b.WriteString("-- needs hadoop-aws, which takes the endpoint and keys from spark.hadoop.fs.s3a.*\n")
	}
	fmt.Fprintf(b, "CREATE TABLE %s (\n%s\n)\nUSING PARQUET\n",
		name, columnList(append(d.dataColumns(), path...), backticks, hiveSQL))
	if len(path) > 0 {
		fmt.Fprintf(b, "PARTITIONED BY (%s)\n", nameList(path, backticks))
	}

	fmt.Fprintf(b, "LOCATION %s;\n", backslashLiteral(d.uri("s3a")))
	d.repair(b, "MSCK REPAIR TABLE "+name+" SYNC PARTITIONS;\n")
	b.WriteString("-- again after every change, including compaction:\nREFRESH TABLE " + name + ";\n")
	return b.String()
}
