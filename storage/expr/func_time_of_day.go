package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// bindTimestamp binds TIMESTAMP(x) and TIMESTAMP(x, time), which adds time to x.
func bindTimestamp(_ *function, args []Expr) (Expr, error) {
	x, err := toTimestamp(args[0])
	if err != nil || len(args) == 1 {
		return x, err
	}
	if name, err := literalText(args[1]); err == nil && !readsAsTime(name) && loadZone(name) != nil { // as in BigQuery
		return nil, errs.As(typeMismatch(args[1], "a time")).WithHint("write x AT TIME ZONE '%s' for the clock there, "+
			"or CONVERT_TZ(x, '%[1]s', @@time_zone) for a time that was read there", name)
	}
	return NewCall("addtime", x, args[1])
}

// bindAddTime returns a TIME for a TIME and a TIMESTAMP for a date. If that varies by row, the result is text, as in
// MySQL.
func bindAddTime(f *function, args []Expr) (Expr, error) {
	return byTimeOrDate(args[0], func(x Expr, known bool) (Expr, error) {
		sum, err := signature(x.Type(), ".M")(f, []Expr{x, args[1]})
		if err != nil || known {
			return sum, err
		}
		return toText(sum)
	})
}

// timeDiffRow gives NULL for a TIME and a date, as MySQL does.
func timeDiffRow(r *row, _ *timefmt.Zone) {
	if r.typ(0) == r.typ(1) {
		r.setInt(clampTime(r.i64(0) - r.i64(1)))
	}
}

func bindTimeDiff(f *function, args []Expr) (Expr, error) {
	return byTimeOrDate(args[0], func(a Expr, _ bool) (Expr, error) {
		return byTimeOrDate(args[1], func(b Expr, _ bool) (Expr, error) {
			return &Call{Name: f.Name, Operands: []Expr{a, b}, Typ: schema.TypeTime}, nil
		})
	})
}

// byTimeOrDate binds with e as a TIME or a TIMESTAMP. If that is unknown at bind time, it binds both and chooses per
// row.
func byTimeOrDate(e Expr, bind func(x Expr, known bool) (Expr, error)) (Expr, error) {
	var b builder
	v, constant := isLiteral(e)
	switch {
	case e.Type().Kind == schema.Time || constant && readsAsTime(v.String()):
		return bind(tryCast(e, schema.TypeTime), true)
	case constant || isDated(e):
		return b.result(b.check(bind(b.check(toTimestamp(e)), true)))
	}

	// Each branch sees NULL for the other's values, so that it cannot warn of them when constants are folded.
	isTime, null := b.call("is time", e), &Literal{schema.NullValue(e.Type())}
	asTime := b.check(bind(b.check(toTime(b.call("if", isTime, e, null))), false))
	asDate := b.check(bind(b.check(toTimestamp(b.call("if", isTime, null, e))), false))
	return b.result(b.call("if", isTime, asTime, asDate))
}

// readsAsTime reports whether a text is a time without a date. 10:11:12 and 101112 could be either, and are times.
func readsAsTime(s string) bool {
	s = strings.TrimSpace(s)
	_, ok := timefmt.ParseTime(s)
	return ok && !strings.ContainsAny(s[1:], "-/")
}

func addTimeRow(sign int64) func(r *row, z *timefmt.Zone) {
	return func(r *row, z *timefmt.Zone) {
		step := sign * r.i64(1)
		if r.out.Type.Kind == schema.Time {
			r.setInt(clampTime(r.i64(0) + step))
			return
		}
		if wall := r.wall(0, z) + step; timefmt.WallInRange(wall) {
			r.setInt(z.InstantAfterAdd(wall, step < 0))
		}
	}
}
