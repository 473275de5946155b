package expr

import (
	"github.com/assaydb/assay/storage/expr/like"
	"github.com/assaydb/assay/storage/schema"
)

func patternFunctions() []*function {
	entry := func(
		name, args, doc string, lo, hi int, result schema.Type, letters string, f func(c *Call) (rowFunc, error),
		aliases ...string,
	) *function {
		return &function{
			Function: Function{name, "pattern", []string{upperSignature(name, args)}, doc, NullStrict, Immutable},
			aliases:  aliases,
			min:      lo,
			max:      hi,
			bind:     signature(result, letters),
			row:      func(c *Call, _ *Env) (rowFunc, error) { return f(c) },
		}
	}
	b, v, n := schema.TypeBoolean, schema.TypeVarchar, schema.TypeInt64
	like := entry("like", "text, pattern, escape",
		"Whether the whole text matches: % matches any text, _ one character. Case-sensitive.", 2, 3, b, "t", likeFunc)
	like.Signatures = []string{"text LIKE pattern [ESCAPE character]"}
	return []*function{
		like,
		entry("regexp", "text, pattern, mode", "Whether the pattern (RE2) occurs in the text; mode letters i, c, m, n.",
			2, 3, b, "t", regexpLike, "rlike", "regexp_like", "regexp_matches"),
		entry("regexp_replace", "text, pattern, new, position, occurrence, mode",
			"Replaces one match of the pattern (RE2), or all for occurrence 0; $1 is the first group.",
			3, 6, v, "tttiit", regexpReplace),
		entry("regexp_substr", "text, pattern, position, occurrence, mode",
			"The occurrence of the pattern (RE2); NULL when there is none.", 2, 5, v, "ttiit", regexpSubstr),
		entry("regexp_instr", "text, pattern, position, occurrence, after, mode",
			"The position of the occurrence of the pattern (RE2), or the one after it; 0 when there is none.",
			2, 6, n, "ttiiit", regexpInstr),
		entry("regexp_extract", "text, pattern, group",
			"The first occurrence of the pattern (RE2), or one of its groups; NULL when there is none.",
			2, 3, v, "tti", regexpExtract),
		entry("regexp_count", "text, pattern", "How often the pattern (RE2) occurs in the text.",
			2, 2, n, "t", regexpCount),
	}
}

// maxCachedPatternBytes bounds the patterns whose matchers a LIKE keeps. A join tests the same few in turn.
const maxCachedPatternBytes = 1 << 20

func likeFunc(*Call) (rowFunc, error) {
	matchers, size, escape := map[string]*like.Matcher{}, 0, "\\"
	return func(r *row) (err error) {
		changed := len(r.in) == 3 && string(r.text(2)) != escape
		if changed || size > maxCachedPatternBytes {
			clear(matchers)
			if size = 0; changed {
				escape = string(r.text(2))
			}
		}

		m := matchers[string(r.text(1))]
		if m == nil {
			const overhead = 200
			if m, err = like.Compile(string(r.text(1)), escape); err != nil {
				return err
			}
			matchers[string(r.text(1))], size = m, size+2*len(r.text(1))+overhead
		}
		r.setBool(m.Match(r.text(0)))
		return nil
	}, nil
}
