package sqlparse

import "reflect"

// Mention is a table, view, CTE or function that a statement reads or calls.
type Mention struct {
	Database, Name string // as written
	Function       bool
	Tested         bool // it decides which rows pass, as after IN, EXISTS or EXCEPT, or in LEFT JOIN ... IS NULL
}

// Mentions lists what a statement or expression names. It is for those who have no catalog to bind it against.
func Mentions(node any) []Mention { return appendMentions(nil, reflect.ValueOf(node), false, false) }

// appendMentions walks by reflection, so that new syntax cannot hide a name from it.
func appendMentions(list []Mention, v reflect.Value, tested, antiJoins bool) []Mention {
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		return appendMentions(list, v.Elem(), tested, antiJoins)
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			list = appendMentions(list, v.Index(i), tested, antiJoins)
		}
	case reflect.Struct:
		testsRight := false
		switch n := v.Interface().(type) {
		case TableName:
			list = append(list, Mention{Database: n.Database, Name: n.Name, Tested: tested})
		case Call:
			list = append(list, Mention{Database: n.Database, Name: n.Name, Function: true})
		case Subquery:
			tested = tested || n.Exists
		case In, Quantified:
			tested = true
		case SetOperation:
			testsRight = n.Kind != Union
		case Select:
			antiJoins = asksForNull(n.Where)
		case Join:
			testsRight = antiJoins && n.Kind == LeftJoin
		}
		for field, value := range v.Fields() {
			if field.IsExported() {
				list = appendMentions(list, value, tested || testsRight && field.Name == "Right", antiJoins)
			}
		}
	}
	return list
}

func asksForNull(where Expr) (found bool) {
	if where != nil {
		Rewrite(where, func(e Expr) Expr {
			call, ok := e.(*Call)
			found = found || ok && call.Name == "is null"
			return e
		})
	}
	return found
}
