package sqlparse_test

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
)

// dump prints a tree without positions, source text or zero fields: Select(Items: [..] From: [..]).
func dump(v any) string {
	var b strings.Builder
	write(&b, reflect.ValueOf(v))
	return b.String()
}

func write(b *strings.Builder, v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface, reflect.Pointer:
		if v.IsNil() {
			b.WriteString("nil")
			return
		}
		write(b, v.Elem())
	case reflect.Slice:
		b.WriteByte('[')
		for i := range v.Len() {
			if i > 0 {
				b.WriteByte(' ')
			}
			write(b, v.Index(i))
		}
		b.WriteByte(']')
	case reflect.Struct:
		writeStruct(b, v)
	case reflect.String:
		fmt.Fprintf(b, "%s", v)
	default:
		fmt.Fprint(b, v)
	}
}

func writeStruct(b *strings.Builder, v reflect.Value) {
	switch x := v.Addr().Interface().(type) {
	case *sqlparse.Column:
		b.WriteString(strings.TrimLeft(x.Database+"."+x.Table+"."+x.Name, "."))
		return
	case *sqlparse.Literal:
		if x.Kind == sqlparse.StringLiteral {
			fmt.Fprintf(b, "%q", x.Text)
			return
		}
		if x.Kind == sqlparse.IntegerLiteral {
			b.WriteString(x.Text)
			return
		}
	}

	t := v.Type()
	b.WriteString(t.Name() + "(")
	first := true
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Name == "Pos" || f.Name == "Text" && t.Name() == "SelectItem" || v.Field(i).IsZero() {
			continue
		}
		if !first {
			b.WriteByte(' ')
		}
		first = false
		b.WriteString(f.Name + ":")
		write(b, v.Field(i))
	}
	b.WriteByte(')')
}
