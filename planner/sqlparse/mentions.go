package sqlparse

import "reflect"

// Mention is a table, view, CTE or function that a statement reads or calls.
type Mention struct {
	Database, Name string // as written
	Function       bool
	Tested         bool // it stands in the subquery of IN, EXISTS, ANY or ALL, so it only decides which rows pass
}

// Mentions lists what a statement or expression names. It is for those who have no catalog to bind it against.
func Mentions(node any) []Mention { return appendMentions(nil, reflect.ValueOf(node), false) }

// appendMentions walks by reflection, so that new syntax cannot hide a name from it.
func appendMentions(list []Mention, v reflect.Value, tested bool) []Mention {
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		return appendMentions(list, v.Elem(), tested)
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			list = appendMentions(list, v.Index(i), tested)
		}
	case reflect.Struct:
		switch n := v.Interface().(type) {
		case TableName:
			list = append(list, Mention{Database: n.Database, Name: n.Name, Tested: tested})
		case Call:
			list = append(list, Mention{Database: n.Database, Name: n.Name, Function: true})
		case Subquery:
			tested = tested || n.Exists
		case In, Quantified:
			tested = true
		}
		for i := range v.NumField() {
			if field := v.Field(i); field.CanInterface() {
				list = appendMentions(list, field, tested)
			}
		}
	}
	return list
}
