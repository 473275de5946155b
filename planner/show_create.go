package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

// createText returns the CREATE TABLE statement for t. The codec and any attached location appear as comments. In
// MySQL's dialect the statement also runs on MySQL and MariaDB, which skip the keys.
func createText(t *schema.Table, about tables.Entry, mysql bool) string {
	columns := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = fmt.Sprintf("  `%s` %s", c.Name, declaration(c, mysql))
		columns[i] += commentClause(" COMMENT ", about.Columns[c.Name])
	}
	if t.HasKey() && !mysql {
		columns = append(columns, "  "+primaryKeyClause(t))
	}

	text := fmt.Sprintf("CREATE %s `%s` (\n%s\n)", tableKeywords(t, mysql), t.LocalName(),
		strings.Join(columns, ",\n"))
	if mysql {
		text += " DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin"
	}
	text += commentClause(" COMMENT=", about.Comment)
	if t.IsAttached() {
		return fmt.Sprintf("%s /* %s */", text, strings.ReplaceAll(t.Describe(), "*/", "* /"))
	}

	text += keyClauses(t, mysql)
	if t.Codec != schema.CodecZstd {
		text += fmt.Sprintf(" /* codec: %s */", t.Codec)
	}
	return text
}

// commentClause keeps to one line, as the tools that parse the statement expect.
func commentClause(keyword, comment string) string {
	if comment == "" {
		return ""
	}
	return keyword + strings.NewReplacer("\n", `\n`, "\r", `\r`).Replace(schema.QuoteText(comment))
}

func tableKeywords(t *schema.Table, mysql bool) string {
	switch {
	case !t.Reference:
		return "TABLE"
	case mysql:
		return fmt.Sprintf("/*!%d REFERENCE */ TABLE", sqlparse.OwnVersion)
	}
	return "REFERENCE TABLE"
}

// declaration returns what follows the name of a column.
func declaration(c schema.Column, mysql bool) string {
	text := declaredType(system.ShownType(c), mysql)
	if c.Collation != "" {
		text += " COLLATE " + c.Collation
	}
	if c.Default != "" {
		text += " DEFAULT " + c.Default
	}
	return text
}

// declaredType is in lower case, as MySQL prints it: SQLAlchemy, for one, recognizes no other spelling.
func declaredType(t schema.Type, mysql bool) string {
	switch {
	case mysql && t.Kind == schema.Varchar:
		return "longtext" // MySQL's TEXT holds 64 KiB
	case t.Kind == schema.Varchar:
		return "text"
	case t.Kind == schema.Timestamp:
		return "datetime(6)"
	}
	return strings.ToLower(t.String())
}

func keyClauses(t *schema.Table, mysql bool) string {
	subject := subjectClause(t) + keyOptions(t)
	if t.HasKey() && mysql { // MySQL and its tools would take it for unique across sources
		subject = "\n" + primaryKeyClause(t) + subject
	}
	if mysql {
		t = withQuotedColumns(t)
	}

	text := ""
	if len(t.PartitionBy) > 0 {
		text += "\nPARTITION BY (" + system.PartitionText(t) + ")"
	}
	if len(t.SortBy) > 0 {
		text += "\nORDER BY (" + system.SortText(t) + ")"
	}
	text += subject
	if !mysql || text == "" {
		return text
	}

	// SQLAlchemy warns of every line that it does not know.
	return fmt.Sprintf(" /*!%d%s */", sqlparse.OwnVersion, strings.ReplaceAll(text, "\n", " "))
}

func withQuotedColumns(t *schema.Table) *schema.Table {
	quoted := *t
	quoted.Columns = slices.Clone(t.Columns)
	for i, c := range t.Columns {
		quoted.Columns[i].Name = "`" + c.Name + "`"
	}
	return &quoted
}

// createDatabaseText returns the CREATE DATABASE statement. In MySQL's dialect, other servers skip the quota.
func (h *showHandler) createDatabaseText(n *sqlparse.Show) string {
	text := "CREATE DATABASE "
	if n.IfNotExists {
		text += "IF NOT EXISTS "
	}
	text += "`" + n.Database + "`"

	switch limit := h.snap.MaxBytes(catalog.DatabaseQuota(n.Database)); {
	case limit == 0:
		return text
	case h.mysql:
		return fmt.Sprintf("%s /*!%d WITH MAX_STORAGE_BYTES %d */", text, sqlparse.OwnVersion, limit)
	default:
		return fmt.Sprintf("%s WITH MAX_STORAGE_BYTES %d", text, limit)
	}
}
