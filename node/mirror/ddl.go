package mirror

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// Engines lists the engines that DDL writes for.
func Engines() []string { return []string{"athena", "trino", "spark", "duckdb", "clickhouse"} }

// DDL returns the statements that let an engine read a table's live segments. location is the mirror's file or s3 URL,
// as accepted by object.Open.
//
// An identity partition column appears in both the files and the path. Athena, Trino and Spark read it from the path,
// so it is declared only as a partition column. DuckDB and ClickHouse read it from the files, because paths are
// untyped.
func DDL(t *schema.Table, location, engine string) (string, error) {
	u, err := url.Parse(location)
	if err != nil || u.Scheme != "file" && u.Scheme != "s3" {
		return "", errs.New(errs.Invalid, "bad-object-url", "mirror location %q is not a file or s3 URL", location)
	}

	d := &ddl{table: t, url: u}
	if u.Scheme == "file" {
		d.base = strings.TrimSuffix(u.Path, "/") + "/" + LivePrefix(t.Name)
	} else if d.s3, err = object.ParseS3(u); err != nil {
		return "", err
	} else {
		d.base = strings.TrimSuffix("s3://"+d.s3.Bucket+"/"+d.s3.Prefix, "/") + "/" + LivePrefix(t.Name)
	}

	write, ok := map[string]func() string{
		"athena": d.athena, "trino": d.trino, "spark": d.spark, "duckdb": d.duckdb, "clickhouse": d.clickhouse,
	}[engine]
	if !ok {
		return "", errs.New(errs.Invalid, "bad-engine", "no DDL for engine %q", engine).
			WithHint("use one of %s", strings.Join(Engines(), ", "))
	}
	return write(), nil
}

type ddl struct {
	table *schema.Table
	url   *url.URL
	s3    object.S3Config // of an s3 location
	base  string          // the live prefix, with a slash at the end
}

// fileColumns returns the columns stored in the files: the table's columns and _delivery.
func (d *ddl) fileColumns() []schema.Column {
	return append(slices.Clone(d.table.Columns), schema.Column{
		ID:   schema.VirtualDeliveryID,
		Name: schema.VirtualDelivery,
		Type: schema.TypeVarchar,
	})
}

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
		c := schema.Column{Name: p.Key(d.table), Type: schema.TypeVarchar}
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

func backticks(name string) string    { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
func doubleQuotes(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
func literal(s string) string         { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

func hiveSQL(t schema.Type) string { return hiveType(t, "int", "string") }

func (d *ddl) athena() string {
	var b strings.Builder
	fmt.Fprintf(&b, "CREATE EXTERNAL TABLE %s (\n%s\n)\n",
		backticks(d.table.Name), columnList(d.dataColumns(), backticks, hiveSQL))
	if p := d.pathColumns(); len(p) > 0 {
		fmt.Fprintf(&b, "PARTITIONED BY (\n%s\n)\n", columnList(p, backticks, hiveSQL))
	}
	fmt.Fprintf(&b, "STORED AS PARQUET\nLOCATION %s;\n", literal(d.base))
	d.repair(&b, "MSCK REPAIR TABLE "+backticks(d.table.Name)+";\n")
	return b.String()
}

// repair appends the statement that discovers new partitions.
func (d *ddl) repair(b *strings.Builder, statement string) {
	if len(d.table.PartitionBy) > 0 {
		b.WriteString("-- again whenever new partitions were loaded:\n" + statement)
	}
}

func (d *ddl) trino() string {
	var b strings.Builder
	path := d.pathColumns()
	sql := func(t schema.Type) string {
		if t.Kind == schema.Timestamp {
			return "timestamp(6)"
		}
		return hiveType(t, "integer", "varchar")
	}
	fmt.Fprintf(&b, "CREATE TABLE hive.default.%s (\n%s\n)\nWITH (\n  format = 'PARQUET',\n  external_location = %s",
		doubleQuotes(d.table.Name),
		columnList(append(d.dataColumns(), path...), doubleQuotes, sql), literal(d.base))
	if len(path) > 0 {
		names := make([]string, len(path))
		for i, c := range path {
			names[i] = literal(c.Name)
		}
		fmt.Fprintf(&b, ",\n  partitioned_by = ARRAY[%s]", strings.Join(names, ", "))
	}

	b.WriteString("\n);\n")
	d.repair(&b, "CALL hive.system.sync_partition_metadata('default', "+literal(d.table.Name)+", 'FULL');\n")
	return b.String()
}

func (d *ddl) spark() string {
	var b strings.Builder
	path := d.pathColumns()
	fmt.Fprintf(&b, "CREATE TABLE %s (\n%s\n)\nUSING PARQUET\n",
		backticks(d.table.Name), columnList(append(d.dataColumns(), path...), backticks, hiveSQL))
	if len(path) > 0 {
		names := make([]string, len(path))
		for i, c := range path {
			names[i] = backticks(c.Name)
		}
		fmt.Fprintf(&b, "PARTITIONED BY (%s)\n", strings.Join(names, ", "))
	}

	fmt.Fprintf(&b, "LOCATION %s;\n", literal(d.base))
	d.repair(&b, "MSCK REPAIR TABLE "+backticks(d.table.Name)+";\n")
	return b.String()
}
