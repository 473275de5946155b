package iceberg

import (
	"encoding/json"
	"fmt"
	"strings"
)

// Schema lists a table's columns.
type Schema struct {
	Type   string  `json:"type"` // always "struct"
	ID     int     `json:"schema-id"`
	Fields []Field `json:"fields"`
}

// Field is a column. Data files refer to it by ID, never by name.
type Field struct {
	ID       int    `json:"id"`
	Name     string `json:"name"`
	Required bool   `json:"required"`
	Type     Type   `json:"type"`
}

// Type is a primitive type such as "long" or "decimal(9, 2)". Nested types are reduced to "struct", "list" or "map".
type Type string

// UnmarshalJSON implements json.Unmarshaler.
func (t *Type) UnmarshalJSON(data []byte) error {
	if len(data) > 0 && data[0] == '{' {
		return json.Unmarshal(data, &struct{ Type *string }{(*string)(t)})
	}
	return json.Unmarshal(data, (*string)(t))
}

// Decimal returns the parameters of a decimal type.
func (t Type) Decimal() (precision, scale int, ok bool) {
	_, err := fmt.Sscanf(strings.ReplaceAll(string(t), " ", ""), "decimal(%d,%d)", &precision, &scale)
	return precision, scale, err == nil
}

// PromotesTo reports whether files that store a column as t can be read as another type.
func (t Type) PromotesTo(to Type) bool {
	if t == to || t == "int" && to == "long" || t == "float" && to == "double" {
		return true
	}
	precision, scale, ok := t.Decimal()
	toPrecision, toScale, toOK := to.Decimal()
	return ok && toOK && scale == toScale && precision <= toPrecision
}
