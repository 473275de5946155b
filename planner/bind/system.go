package bind

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// information is a table of information_schema: what the principal may see of the catalog. Its rows are made once the plan is optimised,
// so that a view may read about views, itself included.
type information struct {
	columns []batch.Field
	rows    func(*Binder) [][]schema.Value // a row may end early: the rest is NULL
}

// informations returns the tables of information_schema by name.
func informations() map[string]information {
	all := map[string]information{
		"engines":        {system.Texts("ENGINE", "SUPPORT", "COMMENT", "TRANSACTIONS", "XA", "SAVEPOINTS"), (*Binder).engineRows},
		"character_sets": {system.Texts("CHARACTER_SET_NAME", "DEFAULT_COLLATE_NAME", "DESCRIPTION", "MAXLEN"), (*Binder).charsetRows},
		"collations":     {system.Texts("COLLATION_NAME", "CHARACTER_SET_NAME", "ID", "IS_DEFAULT", "IS_COMPILED", "SORTLEN", "PAD_ATTRIBUTE"), (*Binder).collationRows},
		"schemata":       {system.Texts("CATALOG_NAME", "SCHEMA_NAME", "DEFAULT_CHARACTER_SET_NAME", "DEFAULT_COLLATION_NAME"), (*Binder).schemataRows},
		"tables": {
			append(system.Texts("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "TABLE_TYPE", "ENGINE", "PARTITION_BY", "SORT_BY", "CODEC", "TABLE_COMMENT", "TABLE_COLLATION", "CREATE_OPTIONS"),
				system.Integers("TABLE_ROWS", "DATA_LENGTH")...),
			(*Binder).tableRows,
		},
		"columns": {
			append(system.Texts("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "COLUMN_NAME", "IS_NULLABLE", "DATA_TYPE", "COLUMN_TYPE", "EXTRA"),
				append(system.Integers("ORDINAL_POSITION", "NUMERIC_PRECISION", "NUMERIC_SCALE", "CHARACTER_MAXIMUM_LENGTH", "DATETIME_PRECISION"),
					system.Texts("COLUMN_DEFAULT", "COLUMN_KEY", "COLUMN_COMMENT", "CHARACTER_SET_NAME", "COLLATION_NAME", "PRIVILEGES", "GENERATION_EXPRESSION")...)...),
			(*Binder).columnRows,
		},
		"views": {
			system.Texts("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "VIEW_DEFINITION", "CHECK_OPTION", "IS_UPDATABLE", "DEFINER", "SECURITY_TYPE",
				"CHARACTER_SET_CLIENT", "COLLATION_CONNECTION"),
			(*Binder).viewRows,
		},
	}
	// The rest of MySQL's columns, which drivers select.
	for name, more := range map[string][]batch.Field{
		"schemata": system.Texts("DEFAULT_ENCRYPTION", "SQL_PATH"),
		"columns":  system.Integers("CHARACTER_OCTET_LENGTH", "SRS_ID"),
		"tables": slices.Concat(system.Texts("ROW_FORMAT"),
			system.Integers("VERSION", "MAX_DATA_LENGTH", "INDEX_LENGTH", "DATA_FREE", "AVG_ROW_LENGTH", "AUTO_INCREMENT", "CHECKSUM"),
			system.TypedFields(schema.TypeTimestamp, []string{"CREATE_TIME", "UPDATE_TIME", "CHECK_TIME"})),
	} {
		all[name] = information{append(all[name].columns, more...), all[name].rows}
	}
	for name, columns := range emptyInformations() {
		all[name] = information{system.Texts(columns...), func(*Binder) [][]schema.Value { return nil }}
	}
	return all
}

// system binds a table of information_schema.
func (b *Binder) system(t *sqlparse.TableName, alias string) (logical.Node, *scope, error) {
	all := informations()
	i, ok := all[strings.ToLower(t.Name)]
	if !ok {
		e := b.errorf(t.Pos, errs.NotFound, "unknown-table", 1146, "there is no table %q in %s", t.Name, systemDatabase)
		return nil, nil, e.Suggest(sqlparse.Nearest(t.Name, slices.Sorted(maps.Keys(all)))...)
	}
	s := &scope{}
	for _, f := range i.columns {
		s.add(alias, f.Name, f.Type, false)
	}
	return &logical.Values{Columns: i.columns, Source: systemDatabase + "." + strings.ToLower(t.Name)}, s, nil
}

// Information returns the rows of a table of information_schema, named as in Values.Source; false when it is none.
func (b *Binder) Information(source string) ([][]schema.Value, bool) {
	name, ok := strings.CutPrefix(source, systemDatabase+".")
	if !ok {
		return nil, false
	}
	table := informations()[name]
	rows := table.rows(b)
	for i := range rows {
		for _, f := range table.columns[len(rows[i]):] {
			rows[i] = append(rows[i], schema.NullValue(f.Type))
		}
	}
	return rows, true
}

// InformationTables lists the tables of information_schema.
func InformationTables() []string { return slices.Sorted(maps.Keys(informations())) }

// Describe returns the definition of a table that the principal may see; of a system table, its name and columns.
func (b *Binder) Describe(t *sqlparse.TableName) (*schema.Table, error) {
	if !strings.EqualFold(t.Database, systemDatabase) && !b.IsSystem(t.Name) {
		table, _, err := b.Find(t.Name, t.Pos)
		return table, err
	}
	n, _, err := b.relation(t)
	if err != nil {
		return nil, err
	}
	out := &schema.Table{Name: t.Name, Codec: schema.CodecZstd}
	for _, f := range n.Fields() {
		out.Columns = append(out.Columns, schema.Column{Name: f.Name, Type: f.Type})
	}
	return out, nil
}

func textRow(values ...string) []schema.Value {
	out := make([]schema.Value, len(values))
	for i, v := range values {
		out[i] = schema.TextValue(v)
	}
	return out
}

func (b *Binder) schemataRows() (rows [][]schema.Value) {
	for _, d := range []string{system.Database, systemDatabase} {
		rows = append(rows, textRow("def", d, "utf8mb4", "utf8mb4_bin", "NO"))
	}
	return rows
}

func (b *Binder) tableRows() (rows [][]schema.Value) {
	for _, t := range b.Visible() {
		row := textRow("def", system.Database, t.Name, "BASE TABLE", "Assay", system.PartitionText(t), system.SortText(t), string(t.Codec), t.Describe(), "utf8mb4_bin", "")
		size, zero := b.size(t), schema.IntValue(schema.TypeInt64, 0)
		average := size[1]
		average.I /= max(size[0].I, 1)
		row = append(row, size[0], size[1], schema.TextValue("Compressed"), schema.IntValue(schema.TypeInt64, 10))
		rows = append(rows, append(row, zero, zero, zero, average))
	}
	for _, t := range b.Views() {
		row := textRow("def", system.Database, t.Name, "VIEW", "", "", "", "", t.Broken, "", "")
		rows = append(rows, row)
	}
	return rows
}

func (b *Binder) viewRows() (rows [][]schema.Value) {
	for _, t := range b.Views() {
		rows = append(rows, textRow("def", system.Database, t.Name, t.View.Query, "NONE", "NO", "", "INVOKER", "utf8mb4", "utf8mb4_bin"))
	}
	return rows
}

func (b *Binder) columnRows() (rows [][]schema.Value) {
	for _, t := range b.Visible() {
		for i, c := range t.Columns {
			rows = append(rows, columnRow(t, c, int64(i+1), ""))
		}
		for i, c := range schema.VirtualColumns() {
			rows = append(rows, columnRow(t, c, int64(len(t.Columns)+i+1), "VIRTUAL"))
		}
	}
	for _, t := range b.Views() {
		for i, c := range t.Columns {
			rows = append(rows, columnRow(t.Table, c, int64(i+1), ""))
		}
	}
	return rows
}

func columnRow(t *schema.Table, c schema.Column, ordinal int64, extra string) []schema.Value {
	name, _, _ := strings.Cut(c.Type.String(), "(")
	row := textRow("def", system.Database, t.Name, c.Name, "YES", strings.ToLower(strings.TrimSuffix(name, " UNSIGNED")), strings.ToLower(c.Type.String()), extra)
	precision, scale := schema.NullValue(schema.TypeInt64), schema.NullValue(schema.TypeInt64)
	if c.Type.Kind == schema.Decimal {
		precision = schema.IntValue(schema.TypeInt64, int64(c.Type.Precision))
		scale = schema.IntValue(schema.TypeInt64, int64(c.Type.Scale))
	}
	length, digits, charset, collation := schema.NullValue(schema.TypeInt64), schema.NullValue(schema.TypeInt64), schema.NullValue(schema.TypeVarchar), schema.NullValue(schema.TypeVarchar)
	if c.Type.IsText() {
		length, charset, collation = schema.IntValue(schema.TypeInt64, 1<<20), schema.TextValue("utf8mb4"), schema.TextValue("utf8mb4_bin")
	}
	if c.Type.Kind == schema.Timestamp {
		digits = schema.IntValue(schema.TypeInt64, 6)
	}
	row = append(row, schema.IntValue(schema.TypeInt64, ordinal), precision, scale, length, digits, schema.NullValue(schema.TypeVarchar))
	row = append(append(row, textRow("", "")...), charset, collation)
	return append(row, schema.TextValue("select,insert,update"), schema.TextValue(""), length)
}
