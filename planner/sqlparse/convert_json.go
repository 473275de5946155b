package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// jsonFunc converts the JSON functions, for each of which Vitess has a node.
func (c *exprConverter) jsonFunc(e vt.Expr) Expr {
	switch n := e.(type) {
	case *vt.JSONExtractExpr:
		return c.callWith("json_extract", n.PathList, n.JSONDoc)
	case *vt.JSONUnquoteExpr:
		return c.namedCall("json_unquote", n.JSONValue)
	case *vt.JSONValueExpr:
		return c.jsonValue(n)
	case *vt.JSONAttributesExpr:
		return c.namedCall(strings.ToLower(n.Type.ToString()), n.JSONDoc, n.Path)
	case *vt.JSONKeysExpr:
		return c.namedCall("json_keys", n.JSONDoc, n.Path)
	case *vt.JSONContainsExpr:
		return c.callWith("json_contains", n.PathList, n.Target, n.Candidate)
	case *vt.JSONContainsPathExpr:
		return c.callWith("json_contains_path", n.PathList, n.JSONDoc, n.OneOrAll)
	case *vt.JSONOverlapsExpr:
		return c.namedCall("json_overlaps", n.JSONDoc1, n.JSONDoc2)
	case *vt.JSONSearchExpr:
		return c.callWith("json_search", n.PathList, n.JSONDoc, n.OneOrAll, n.SearchStr, n.EscapeChar)
	case *vt.MemberOfExpr:
		out := &Call{Name: "member of", Args: c.optional(n.Value, n.JSONArr)}
		out.Pos = spanOf(out.Args)
		return out
	}
	return c.jsonConstructor(e)
}

const modifyJSONHint = "JSON values cannot be modified; build new ones with JSON_OBJECT and JSON_ARRAY"

// jsonConstructor converts the functions that build JSON.
func (c *exprConverter) jsonConstructor(e vt.Expr) Expr {
	switch n := e.(type) {
	case *vt.JSONArrayExpr:
		return c.callWith("json_array", n.Params)
	case *vt.JSONObjectExpr:
		var pairs []vt.Expr
		for _, p := range n.Params {
			pairs = append(pairs, p.Key, p.Value)
		}
		return c.callWith("json_object", pairs)
	case *vt.JSONQuoteExpr:
		return c.namedCall("json_quote", n.StringArg)
	case *vt.JSONPrettyExpr:
		return c.namedCall("json_pretty", n.JSONVal)
	case *vt.PerformanceSchemaFuncExpr:
		if n.Type == vt.FormatBytesType {
			return c.namedCall("format_bytes", n.Argument)
		}
	}

	name, hint := nodeName(e), "SHOW FUNCTIONS lists the available functions"
	switch n := e.(type) {
	case *vt.JSONValueModifierExpr:
		name, hint = n.Type.ToString(), modifyJSONHint
	case *vt.JSONValueMergeExpr:
		name, hint = n.Type.ToString(), modifyJSONHint
	case *vt.JSONRemoveExpr:
		name, hint = "json_remove", modifyJSONHint
	}
	c.loc.unsupportedAt(c.loc.visit(strings.ToLower(name)), strings.ToUpper(name), hint)
	return &Literal{}
}

// callWith is call with a list after the first arguments.
func (c *exprConverter) callWith(name string, list []vt.Expr, first ...vt.Expr) Expr {
	out := c.namedCall(name, first...).(*Call)
	if out.Args = append(out.Args, c.exprList(list)...); !out.Known() {
		out.Pos = spanOf(out.Args) // json->path
	}
	return out
}

// jsonValue turns RETURNING into a cast. A value that does not fit becomes NULL, unless ERROR ON ERROR is given.
func (c *exprConverter) jsonValue(n *vt.JSONValueExpr) Expr {
	call := c.namedCall("json_value", n.JSONDoc, n.Path)
	if r := n.EmptyOnResponse; r != nil && r.ResponseType != vt.NullJSONType {
		c.loc.unsupportedAt(call.Position(), "JSON_VALUE with ERROR or DEFAULT ON EMPTY",
			"JSON_VALUE returns NULL in that case; write COALESCE(JSON_VALUE(...), default)")
	}
	if r := n.ErrorOnResponse; r != nil && r.ResponseType == vt.DefaultJSONType {
		c.loc.unsupportedAt(call.Position(), "JSON_VALUE with DEFAULT ON ERROR",
			"JSON_VALUE returns NULL in that case; write COALESCE(JSON_VALUE(...), default)")
	}
	if n.ReturningType == nil {
		return call
	}

	out := c.castTo(call, n.ReturningType)
	out.Pos = call.Position()
	out.Try = n.ErrorOnResponse == nil || n.ErrorOnResponse.ResponseType != vt.ErrorJSONType
	return out
}
