package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// Rule rewrites a plan into an equivalent one. It must not modify nodes in place.
type Rule struct {
	Name  string
	Apply func(Node, *expr.Env) Node
}

// RequiredRules returns the rules that cannot be disabled: execution supports neither Distinct nor an unordered Limit
// over distributed input, and results must not depend on the other rules.
func RequiredRules() []Rule {
	return []Rule{{"ties", ruleTies}, {"distinct", ruleDistinct}, {"limit", ruleLimit}}
}

// Rules returns all rules in the order they apply. share runs after pushdown, so that readers with different predicates
// get separate subplans, and before prune, which would make equal subplans differ.
func Rules(sizes Sizes) []Rule {
	return []Rule{
		{"ties", ruleTies},
		{"distinct", ruleDistinct},
		{"unordered", ruleUnordered},
		{"constants", ruleConstants},
		{"factor", ruleFactor},
		{"pushdown", rulePushdown},
		{"transitive", ruleTransitive},
		{"fold", ruleFold},
		{"empty", ruleEmpty},
		{"unmatched", ruleUnmatched},
		{"alternatives", sizes.ruleAlternatives},
		{"not-in", ruleNotIn},
		{"extremes", ruleExtremes},
		{"flags", ruleFlags},
		{"tuples", ruleTuples},
		{"keys", ruleKeys},
		{"limit", ruleLimit},
		{"merge", ruleMerge},
		{"pseudonyms", rulePseudonyms},
		{"top-window", ruleTopWindow},
		{"share", ruleShare},
		{"prune", rulePrune},
	}
}

// isRequired reports whether the rule is one of RequiredRules.
func (r Rule) isRequired() bool {
	return slices.ContainsFunc(RequiredRules(), func(required Rule) bool { return required.Name == r.Name })
}

// Optimize applies rules in turn. It skips a rule that is not required if that exhausts env.Steps.
func Optimize(n Node, env *expr.Env, rules []Rule) Node {
	for _, r := range rules {
		apply := func() { n = r.Apply(n, env) }
		if r.isRequired() {
			apply()
		} else {
			env.Budget().Try(apply)
		}
	}
	return n
}
