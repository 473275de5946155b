package expr

import (
	"math"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

func jsonMakeFunctions() []*function {
	v, j := schema.TypeVarchar, schema.TypeJSON
	entry := func(
		name, args, doc string, lo, hi int, result schema.Type, letters string, rule NullRule,
		f func(r *row, z *timefmt.Zone) error,
	) *function {
		return &function{
			Function: Function{name, "json", []string{upperSignature(name, args)}, doc, rule, Stable},
			min:      lo,
			max:      hi,
			bind:     signature(result, letters),
			row: func(_ *Call, env *Env) (rowFunc, error) {
				z := zoneOf(env)
				return func(r *row) error { return f(r, z) }, nil
			},
		}
	}
	object := entry("json_object", "key, value, ...", "A JSON object of keys and values; a NULL key is an error.",
		0, -1, j, ".", NullCustom, jsonObjectRow)
	object.bind = func(f *function, a []Expr) (Expr, error) {
		if len(a)%2 == 1 {
			return nil, errs.New(errs.Meaning, "bad-arguments", "JSON_OBJECT takes pairs of keys and values, not %s",
				argumentCount(len(a)))
		}
		return signature(j, ".")(f, a)
	}
	as := func(name, args, doc string, to schema.Type) *function {
		f := entry(name, args, doc, 1, 1, to, "t", NullStrict, nil)
		f.bind = func(_ *function, a []Expr) (Expr, error) { return NewCast(a[0], to, false) }
		return f
	}
	return []*function{
		as("json_parse", "text", "The text as JSON; invalid JSON is an error.", j),
		as("json_format", "json", "The JSON as text.", v),
		object,
		entry("json_member", "key, value", "A key and value formatted as a JSON object member; a NULL key is an error.",
			2, 2, v, ".", NullCustom, func(r *row, z *timefmt.Zone) error { return r.addMember(0, z) }),
		entry("json_array", "a, b, ...", "A JSON array of the values.", 0, -1, j, ".", NullCustom, jsonArrayRow),
		entry("json_quote", "text", "The text as a JSON string.",
			1, 1, v, "t", NullStrict, func(r *row, _ *timefmt.Zone) error {
				r.extend(func(dst []byte) []byte { return kernel.AppendJSONString(dst, r.text(0)) })
				return nil
			}),
		entry("to_json", "x", "The value as JSON: null for NULL.",
			1, 1, j, ".", NullCustom, func(r *row, z *timefmt.Zone) error { r.addJSON(0, z); return nil }),
	}
}

func jsonArrayRow(r *row, z *timefmt.Zone) error {
	r.add('[')
	for i := range r.in {
		if i > 0 {
			r.add(',', ' ')
		}
		r.addJSON(i, z)
	}
	r.add(']')
	return nil
}

func jsonObjectRow(r *row, z *timefmt.Zone) error {
	r.add('{')
	for i := 0; i < len(r.in); i += 2 {
		if i > 0 {
			r.add(',', ' ')
		}
		if err := r.addMember(i, z); err != nil {
			return err
		}
	}
	r.add('}')
	return nil
}

// addMember adds an argument as a key and the next as its value.
func (r *row) addMember(n int, z *timefmt.Zone) error {
	if r.null(n) {
		return wrongArgument("a key of a JSON object is NULL")
	}
	r.addJSONString(n, z)
	r.add(':', ' ')
	r.addJSON(n+1, z)
	return nil
}

// addJSON adds an argument as JSON: JSON as it is, text and times as strings.
func (r *row) addJSON(n int, z *timefmt.Zone) {
	switch t := r.typ(n); {
	case r.null(n):
		r.setText("null")
	case t.Kind == schema.JSON:
		r.setBytes(r.text(n))
	case t.Kind == schema.Boolean || t.IsExact() ||
		t.Kind == schema.Double && !math.IsNaN(r.f64(n)) && !math.IsInf(r.f64(n), 0):
		r.extend(r.value(n).AppendText)
	default:
		r.addJSONString(n, z)
	}
}

func (r *row) addJSONString(n int, z *timefmt.Zone) {
	var text []byte
	if r.typ(n).Kind == schema.Varchar {
		text = r.text(n)
	} else {
		text = mysqlText(nil, r.value(n), z)
	}
	r.extend(func(dst []byte) []byte { return kernel.AppendJSONString(dst, text) })
}
