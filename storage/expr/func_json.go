package expr

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr/jsondoc"
	"github.com/assaydb/assay/storage/schema"
)

func jsonFunctions() []*function {
	b, v, n, j := schema.TypeBoolean, schema.TypeVarchar, schema.TypeInt64, schema.TypeJSON
	entry := func(name, args, doc string, lo, hi int, result schema.Type, f rowFunc, aliases ...string) *function {
		return &function{
			Function: Function{name, "json", []string{upperSignature(name, args)}, doc, NullStrict, Immutable},
			aliases:  aliases,
			min:      lo,
			max:      hi,
			bind:     signature(result, "t"),
			row:      stateless(f),
		}
	}

	// at declares a function of the value at one path.
	at := func(
		name, args, doc string, path int, result schema.Type, f func(r *row, part []byte), aliases ...string,
	) *function {
		e := entry(name, args, doc, path, path+1, result, nil, aliases...)
		e.row = func(*Call, *Env) (rowFunc, error) {
			paths := &pathCache{}
			return func(r *row) error {
				part, ok, err := paths.valueAt(r, path)
				if ok {
					f(r, part)
				}
				return err
			}, nil
		}
		return e
	}
	extract := entry("json_extract", "json, path, ...",
		"The value at a path such as $.a[0].b, or NULL; an array of all matches for several paths or wildcards.",
		2, -1, j, nil)
	extract.row = jsonExtract
	text := entry("json_extract_string", "json, path", "The unquoted result of JSON_EXTRACT: json->>path.", 2, 2, v,
		nil)
	text.bind = func(_ *function, a []Expr) (Expr, error) {
		part, err := NewCall("json_extract", a...)
		if err != nil {
			return nil, err
		}
		return NewCall("json_unquote", part)
	}
	value := at("json_value", "json, path", "The scalar at a path as text; NULL when there is none.",
		1, v, jsonValue, "json_extract_scalar")
	value.min = 2
	out := []*function{
		extract, text, value,
		entry("json_unquote", "json", "The text of a JSON string; other JSON is unchanged.", 1, 1, v, jsonUnquoteRow),
		entry("json_valid", "text", "Whether the text is JSON.", 1, 1, b, jsonValidRow),
		at("json_length", "json, path", "The number of members of an array or object, 1 for a scalar.",
			1, n, func(r *row, part []byte) { r.setInt(jsondoc.Length(part)) }, "json_array_length"),
		at("json_keys", "json, path", "The keys of an object as a JSON array; NULL for other values.", 1, j, jsonKeys),
		entry("json_type", "json", "The type of a JSON text: OBJECT, ARRAY, STRING, INTEGER, DOUBLE, BOOLEAN or NULL.",
			1, 1, v, jsonTypeRow),
		entry("json_depth", "json", "The nesting depth; 1 for a scalar.", 1, 1, n, jsonDepthRow),
		entry("json_pretty", "json", "The document with line breaks and indentation.", 1, 1, v, jsonPrettyRow),
	}
	return append(append(out, jsonSearchFunctions()...), jsonMakeFunctions()...)
}

func jsonExtract(c *Call, _ *Env) (rowFunc, error) {
	paths := make([]pathCache, len(c.Operands))
	var found [][]byte
	return func(r *row) error {
		several := len(r.in) > 2
		found = found[:0]
		for i := 1; i < len(r.in); i++ {
			p, err := paths[i].get(r.text(i))
			if err != nil {
				return err
			}
			several, found = several || p.Multiple, p.Append(found, r.text(0))
		}

		switch {
		case len(found) == 0:
		case !several:
			r.setBytes(found[0])
		default:
			r.add('[')
			r.setBytes(bytes.Join(found, []byte(", ")))
			r.add(']')
		}
		return nil
	}, nil
}

func jsonValidRow(r *row) error {
	_, ok := jsondoc.Validate(r.text(0))
	r.setBool(ok || json.Valid(r.text(0))) // which allows deeper nesting
	return nil
}

func jsonValue(r *row, part []byte) {
	switch {
	case part[0] == '{' || part[0] == '[' || part[0] == 'n':
	case part[0] == '"':
		r.setBytes(jsondoc.Unquote(part))
	default:
		r.setBytes(part)
	}
}

func jsonUnquoteRow(r *row) error {
	s := r.text(0)
	if len(s) > 1 && s[0] == '"' {
		if quoted, ok := jsondoc.Validate(s); ok {
			s = jsondoc.Unquote(quoted)
		}
	}
	r.setBytes(s)
	return nil
}

func jsonKeys(r *row, part []byte) {
	if part[0] != '{' {
		return
	}

	r.add('[')
	first := true
	for k := range jsondoc.Members(part) {
		if !first {
			r.add(',', ' ')
		}
		first = false
		r.setBytes(k)
	}
	r.add(']')
}

func jsonTypeRow(r *row) error {
	s, ok := jsondoc.Validate(r.text(0))
	if !ok {
		return nil
	}

	switch s[0] {
	case '{':
		r.setText("OBJECT")
	case '[':
		r.setText("ARRAY")
	case '"':
		r.setText("STRING")
	case 't', 'f':
		r.setText("BOOLEAN")
	case 'n':
		r.setText("NULL")
	default:
		if bytes.ContainsAny(s, ".eE") {
			r.setText("DOUBLE")
		} else {
			r.setText("INTEGER")
		}
	}
	return nil
}

// jsonDepthRow follows MySQL, for which an empty array is as deep as a scalar.
func jsonDepthRow(r *row) error {
	if s, ok := jsondoc.Validate(r.text(0)); ok {
		r.setInt(int64(jsondoc.Depth(s)))
	}
	return nil
}

func jsonPrettyRow(r *row) error {
	if s, ok := jsondoc.Validate(r.text(0)); ok {
		var b bytes.Buffer
		if err := json.Indent(&b, s, "", "  "); err != nil {
			return err
		}
		r.setBytes(b.Bytes())
	}
	return nil
}

// oneOrAll parses the one_or_all argument.
func oneOrAll(s []byte) (all bool, err error) {
	switch strings.ToLower(string(s)) {
	case "one":
		return false, nil
	case "all":
		return true, nil
	}
	err = wrongArgument("expected 'one' or 'all', got %q", abbreviate(string(s)))
	errs.As(err).MySQL = 3154
	return false, err
}

// pathCache caches the last parsed path, which is nearly always constant.
type pathCache struct {
	text  string
	path  jsondoc.Path
	found [][]byte // scratch
}

func (c *pathCache) get(text []byte) (jsondoc.Path, error) {
	if c.text == string(text) {
		return c.path, nil
	}
	p, err := jsondoc.ParsePath(string(text))
	if err == nil {
		c.text, c.path = string(text), p
	}
	return p, err
}

// valueAt returns the value at a single-valued path argument, or the whole document if that argument is absent.
func (c *pathCache) valueAt(r *row, path int) ([]byte, bool, error) {
	if path >= len(r.in) {
		doc, ok := jsondoc.Validate(r.text(0))
		return doc, ok, nil
	}

	p, err := c.get(r.text(path))
	if err != nil || p.Multiple {
		if _, ok := jsondoc.Validate(r.text(0)); !ok { // NULL, whatever the path
			return nil, false, nil
		}
	}
	if err != nil {
		return nil, false, err
	}
	if p.Multiple {
		err := errs.New(errs.Meaning, "bad-path", "the JSON path %q can match several values, but one is needed here",
			abbreviate(string(r.text(path))))
		err.MySQL = 3149
		return nil, false, err
	}

	if c.found = p.Append(c.found[:0], r.text(0)); len(c.found) == 0 {
		return nil, false, nil
	}
	return c.found[0], true, nil
}
