package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// overBinder binds the OVER and WINDOW clauses of one SELECT.
type overBinder struct {
	*statement
	frames    frameBinder
	named     []sqlparse.NamedWindow
	keyClause func(where string) clause // context for the keys of PARTITION BY or ORDER BY
}

// bindOverClauses binds the OVER clause of every call and validates all named windows, even unused ones.
func (b *overBinder) bindOverClauses(calls []*windowCall) error {
	for i, w := range b.named {
		for _, o := range b.named[:i] {
			if strings.EqualFold(o.Name, w.Name) {
				return b.report.Errorf(w.Window.Pos, errs.Meaning, "duplicate-window", 3591,
					"the window %q is defined twice", w.Name)
			}
		}

		bound, err := b.bindWindow(&b.named[i].Window, 0)
		if err == nil {
			_, _, err = b.frames.resolveFrame(bound)
		}
		if err != nil {
			return err
		}
	}

	for _, c := range calls {
		var err error
		if c.over, err = b.bindWindow(c.call.Over, 0); err != nil {
			return err
		}
		if err := b.frames.attachFrame(c); err != nil {
			return err
		}
	}
	return nil
}

// bindWindow binds a window, which inherits partitioning and order from the window it names, if any.
func (b *overBinder) bindWindow(w *sqlparse.Window, depth int) (*boundWindow, error) {
	out := &boundWindow{pos: w.Pos, frame: w.Frame}
	if w.Name != "" {
		base, err := b.namedWindow(w, depth)
		if err != nil {
			return nil, err
		}
		if w.Whole {
			return base, nil
		}

		fail := func(code string, errno int, format string) error {
			return b.report.Errorf(w.Pos, errs.Meaning, code, errno, format, w.Name)
		}
		switch {
		case len(w.PartitionBy) > 0:
			return nil, fail("window-inheritance", 3581,
				"a window that builds on %q cannot have a PARTITION BY of its own")
		case base.frame != nil:
			return nil, fail("window-inheritance", 3582,
				"the window %q has a frame, so no other window can build on it")
		case len(base.order) > 0 && len(w.OrderBy) > 0:
			return nil, fail("window-inheritance", 3583,
				"a window that builds on %q cannot have an ORDER BY of its own, because it inherits one")
		}
		out.partition, out.order = base.partition, base.order
	}

	for _, p := range w.PartitionBy {
		e, err := b.bindWindowKey("PARTITION BY", p)
		if err != nil {
			return nil, err
		}
		if _, constant := e.(*expr.Literal); !constant {
			out.partition = append(out.partition, b.collated(e)[0])
		}
	}

	for _, o := range w.OrderBy {
		e, err := b.bindWindowKey("ORDER BY", o.Expr)
		if err != nil {
			return nil, err
		}
		keys, err := b.orderKeys(e, o)
		if err != nil {
			return nil, err
		}
		out.order = append(out.order, keys...)
	}
	return out, nil
}

func (b *overBinder) namedWindow(w *sqlparse.Window, depth int) (*boundWindow, error) {
	if depth > len(b.named) {
		return nil, b.report.Errorf(w.Pos, errs.Meaning, "window-circle", 3580, "the window %q builds on itself",
			w.Name)
	}

	var names []string
	for i := range b.named {
		if n := &b.named[i]; strings.EqualFold(n.Name, w.Name) {
			return b.bindWindow(&n.Window, depth+1)
		}
		names = append(names, b.named[i].Name)
	}
	return nil, b.report.Errorf(w.Pos, errs.Meaning, "unknown-window", 3579, "there is no window %q", w.Name).
		Suggest(sqlparse.Nearest(w.Name, names)...)
}

// bindWindowKey binds an expression of PARTITION BY or ORDER BY in a window.
func (b *overBinder) bindWindowKey(where string, e sqlparse.Expr) (expr.Expr, error) {
	if l, ok := e.(*sqlparse.Literal); ok && l.Kind == sqlparse.IntegerLiteral {
		return nil, b.report.Errorf(l.Pos, errs.Meaning, "window-ordinal", 3592,
			"%s of a window cannot name a column by its number", where).
			WithHint("write the expression, or leave the clause out if you mean a constant")
	}
	out, err := b.bindExpr(b.keyClause(where), e)
	if err != nil {
		return nil, err
	}
	return b.fold(out), nil
}
