package expr

import (
	"strings"
	"time"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

func timeTextFunctions() []*function {
	v := schema.TypeVarchar
	return []*function{
		timeFunction("dayname", "date", "The name of the weekday.", 1, 1, bindAs(v), func(r *row, z *timefmt.Zone) {
			r.setText(time.Weekday(timefmt.Weekday(schema.DayOf(r.wall(0, z)), true)).String())
		}),
		timeFunction("monthname", "date", "The name of the month.", 1, 1, bindAs(v), func(r *row, z *timefmt.Zone) {
			r.setText(time.Month(timefmt.ClockOf(r.wall(0, z)).Month).String())
		}),
		{
			Function: Function{
				"date_format", "time",
				[]string{"DATE_FORMAT(date, format)"},
				"Formats a date using MySQL's specifiers, such as %Y-%m.", NullStrict, Stable,
			},
			min:  2,
			max:  2,
			bind: bindDateFormat,
			row:  dateFormat,
		},
		{
			Function: Function{
				"time_format", "time",
				[]string{"TIME_FORMAT(time, format)"},
				"Formats a time using MySQL's specifiers for hours and less.", NullStrict, Stable,
			},
			min:  2,
			max:  2,
			bind: bindTimeFormat,
			row:  dateFormat,
		},
		{
			Function: Function{
				"str_to_date", "time",
				[]string{"STR_TO_DATE(text, format)"},
				"Parses a date using MySQL's specifiers; NULL if the text does not match.", NullStrict, Stable,
			},
			min:  2,
			max:  2,
			bind: bindStrToDate,
			row:  strToDate,
		},
		{
			Function: Function{
				"get_format", "time",
				[]string{"GET_FORMAT(kind, region)"},
				"The format that a region uses for DATE, TIME or DATETIME.", NullStrict, Immutable,
			},
			min:  2,
			max:  2,
			bind: signature(v, "t"),
			row:  stateless(getFormatRow),
		},
	}
}

// bindAs binds a function of one date with a result type.
func bindAs(t schema.Type) bindFunc {
	return func(f *function, args []Expr) (Expr, error) {
		e, err := toCalendar(args[0])
		if err != nil {
			return nil, err
		}
		return &Call{Name: f.Name, Operands: []Expr{e}, Typ: t}, nil
	}
}

func bindDateFormat(f *function, args []Expr) (Expr, error) {
	x := args[0]
	if x.Type().Kind != schema.Time {
		var err error
		if x, err = toCalendar(x); err != nil {
			return nil, err
		}
	}
	if s, _ := literalText(args[1]); x.Type().Kind == schema.Time && timefmt.HasSpec(s, "MVUXWabjvuxwD") {
		return nil, timefmt.BadPattern("write hours, minutes and seconds alone; in MySQL's specifiers, minutes are %i",
			"the pattern asks for a weekday, week or month name, which a TIME does not have")
	}

	format, err := toText(args[1])
	if err != nil {
		return nil, err
	}
	return &Call{Name: f.Name, Operands: []Expr{x, format}, Typ: schema.TypeVarchar}, nil
}

func bindTimeFormat(f *function, args []Expr) (Expr, error) {
	x := args[0]
	if !x.Type().IsTemporal() {
		var err error
		if x, err = toTime(x); err != nil {
			return nil, err
		}
	}
	return bindDateFormat(f, []Expr{x, args[1]})
}

// dateFormat caches the last result of a date-only format, because adjacent rows often share a day.
func dateFormat(c *Call, env *Env) (rowFunc, error) {
	z := zoneOf(env)
	var last []byte
	var format string
	lastDay, daily := int64(0), false
	return func(r *row) error {
		wall := r.wall(0, z)
		if string(r.text(1)) != format {
			format, last = string(r.text(1)), nil
			daily = !timefmt.HasTime(format) && r.typ(0).Kind != schema.Time
		}

		day := schema.DayOf(wall)
		if daily && last != nil && day == lastDay {
			r.setBytes(last)
			return nil
		}

		start := len(r.out.Data)
		r.extend(func(dst []byte) []byte {
			return timefmt.AppendFormat(dst, format, wall, r.typ(0).Kind == schema.Time)
		})
		if daily {
			last, lastDay = append(last[:0], r.out.Data[start:]...), day
			if last == nil {
				last = []byte{}
			}
		}
		return nil
	}, nil
}

func getFormatRow(r *row) error {
	formats := map[string]string{
		"DATE USA": "%m.%d.%Y", "DATE JIS": "%Y-%m-%d", "DATE ISO": "%Y-%m-%d", "DATE EUR": "%d.%m.%Y",
		"DATE INTERNAL": "%Y%m%d",
		"DATETIME USA":  "%Y-%m-%d %H.%i.%s", "DATETIME JIS": "%Y-%m-%d %H:%i:%s", "DATETIME ISO": "%Y-%m-%d %H:%i:%s",
		"DATETIME EUR": "%Y-%m-%d %H.%i.%s", "DATETIME INTERNAL": "%Y%m%d%H%i%s",
		"TIME USA": "%h:%i:%s %p", "TIME JIS": "%H:%i:%s", "TIME ISO": "%H:%i:%s", "TIME EUR": "%H.%i.%s",
		"TIME INTERNAL": "%H%i%s",
	}
	key := strings.ToUpper(string(r.text(0)) + " " + string(r.text(1)))
	if s, ok := formats[strings.Replace(key, "TIMESTAMP", "DATETIME", 1)]; ok {
		r.setText(s)
	}
	return nil
}

// bindStrToDate types the result by a constant format: DATE, TIME or, with both or unknown, TIMESTAMP.
func bindStrToDate(f *function, args []Expr) (Expr, error) {
	e, err := signature(schema.TypeTimestamp, "t")(f, args)
	if err != nil {
		return nil, err
	}

	c := e.(*Call)
	if l, ok := c.Operands[1].(*Literal); ok && !l.Value.Null {
		hours, days := timefmt.HasTime(l.Value.S), timefmt.HasSpec(l.Value.S, timefmt.DateSpecs)
		if f.Name == "read date" {
			hours, days = hours || timefmt.HasSpec(l.Value.S, "EgzOo"), days || timefmt.HasSpec(l.Value.S, "Eq")
		}
		switch {
		case !hours:
			c.Typ = schema.TypeDate
		case !days:
			c.Typ = schema.TypeTime
		}
	}
	return c, nil
}

func strToDate(c *Call, env *Env) (rowFunc, error) {
	z, mode := zoneOf(env), timefmt.MySQLMode
	if c.Name == "read date" {
		mode = timefmt.ExtendedMode
	}

	var format string
	return func(r *row) error {
		if string(r.text(1)) != format {
			format = string(r.text(1))
		}
		switch t, status := timefmt.Parse(r.text(0), format, mode); {
		case status != timefmt.OK:
		case c.Typ.Kind == schema.Time:
			r.setInt(t.TimeOfDay())
		case t.Valid():
			r.setClock(&t, c.Typ, z)
		}
		return nil
	}, nil
}
