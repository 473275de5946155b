package hunt

import (
	"fmt"
	"slices"
	"strings"
)

// question is asked of histories in several spellings, which all have the same answer. That answer takes time in
// proportion to the rows.
type question struct {
	name      string
	spellings [][2]string // a name and the SQL
}

// The questions are about results r or doses d, and other results o of the same patient.
const (
	nearDose   = " FROM results o WHERE o.patient = d.patient AND o.taken $before d.given"
	nearResult = " FROM results o WHERE o.patient = r.patient AND o.taken $strictly r.taken"
	dosePairs  = " FROM doses d JOIN results o ON o.patient = d.patient AND "
	selfPairs  = " FROM results r LEFT JOIN results o ON o.patient = r.patient AND o.taken $strictly r.taken"
	sinceStart = " OVER (PARTITION BY patient ORDER BY taken $away ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)"
	perPatient = "(SELECT patient, AVG(v) m FROM results GROUP BY patient) p"
	ownMean    = "(SELECT AVG(o.v) FROM results o WHERE o.patient = r.patient)"
)

func drawQuestions(r random) []question {
	minutes := r.between(2, 24) * 30
	direction := oneOf(r, []string{"<", "DESC", "ASC", "MAX"}, []string{">", "ASC", "DESC", "MIN"})
	fill := strings.NewReplacer(
		"$before", direction[0]+oneOf(r, "", "="), "$strictly", direction[0], "$nearest", direction[1],
		"$away", direction[2], "$extreme", direction[3], "$few", fmt.Sprint(r.between(2, 5)),
		"$minutes", fmt.Sprint(minutes), "$seconds", fmt.Sprint(60*minutes), "$high", fmt.Sprint(r.between(90, 98)),
		"$total", oneOf(r, "SUM", "COUNT", "MAX"),
		"$exactly", either("TIMESTAMPDIFF(SECOND, d.given, o.taken)", "date_sub('second', d.given, o.taken)"),
		"$elapsed", either("TIMESTAMPDIFF(MINUTE, d.given, o.taken)", "date_sub('minute', d.given, o.taken)"))

	all := slices.Concat(nearestQuestions(), distanceQuestions(), intervalQuestions(), totalQuestions(),
		combinedQuestions())
	for _, q := range all {
		for i := range q.spellings {
			q.spellings[i][1] = fill.Replace(q.spellings[i][1])
		}
	}
	return all
}

func nearestQuestions() []question {
	const (
		own     = "results r ON r.patient = d.patient"
		extreme = "r.taken = (SELECT $extreme(o.taken)" + nearDose + ")"
		lateral = "LATERAL (SELECT o.v" + nearDose + " ORDER BY o.taken $nearest LIMIT "
		byDay   = "SELECT SUM((SELECT o.v FROM results o WHERE o.patient = d.patient AND %s " +
			"ORDER BY o.taken $nearest LIMIT 1)) FROM doses d"
		ranked = "SELECT SUM(v) FROM (SELECT o.v, %s() OVER (PARTITION BY d.id ORDER BY o.taken $nearest) n" +
			dosePairs + "o.taken $before d.given) x WHERE n <= %s"
	)
	return []question{
		{"nearest result", [][2]string{
			{"asof", "SELECT SUM(r.v) FROM doses d ASOF JOIN " + own + " AND r.taken $before d.given"},
			{"lateral", "SELECT SUM(x.v) FROM doses d, " + lateral + "1) x"},
			{"scalar", "SELECT SUM((SELECT o.v" + nearDose + " ORDER BY o.taken $nearest LIMIT 1)) FROM doses d"},
			{"row number", fmt.Sprintf(ranked, "ROW_NUMBER", "1")},
			{"rank", fmt.Sprintf(ranked, "RANK", "1")},
			{"extreme", "SELECT SUM(r.v) FROM doses d JOIN " + own + " WHERE " + extreme},
			{"extreme of both", "SELECT SUM(r.v) FROM doses d JOIN " + own + " AND " +
				strings.Replace(extreme, "d.patient", "r.patient", 1)},
			{"extreme in ON", "SELECT SUM(r.v) FROM doses d LEFT JOIN " + own + " AND " + extreme},
			{"arg extreme", "SELECT SUM((SELECT ARG_$extreme(o.v, o.taken)" + nearDose + ")) FROM doses d"},
		}},
		{"nearest few", [][2]string{
			{"lateral", "SELECT SUM(x.v) FROM doses d, " + lateral + "$few) x"},
			{"row number", fmt.Sprintf(ranked, "ROW_NUMBER", "$few")},
		}},
		{"nearest day", [][2]string{
			{"dates", fmt.Sprintf(byDay, "DATE(o.taken) $strictly DATE(d.given)")},
			{"difference", fmt.Sprintf(byDay,
				either("DATEDIFF(o.taken, d.given)", "date_diff('day', d.given, o.taken)")+" $strictly 0")},
		}},
		{"nearest to some", [][2]string{
			{"filter inside", "SELECT SUM(x.v) FROM (SELECT * FROM doses WHERE v > $high) d, " + lateral + "1) x"},
			{"filter outside", "SELECT SUM(x.v) FROM doses d, " + lateral + "1) x WHERE d.v > $high"},
		}},
		{"end of history", [][2]string{
			{"window", "SELECT SUM(v) FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY patient ORDER BY taken $away) " +
				"n FROM results) x WHERE n = 1"},
			{"not exists", "SELECT SUM(v) FROM results r WHERE NOT EXISTS (SELECT 1" + nearResult + ")"},
			{"unmatched", "SELECT SUM(r.v)" + selfPairs + " WHERE o.patient IS NULL"},
			{"unmatched by another column", "SELECT SUM(r.v)" + selfPairs + " WHERE o.id IS NULL"},
			{"count", "SELECT SUM(v) FROM results r WHERE (SELECT COUNT(*)" + nearResult + ") = 0"},
		}},
	}
}

func distanceQuestions() []question {
	const (
		all     = " FROM results o WHERE o.patient = d.patient"
		closest = "SELECT SUM((SELECT o.v" + all + " ORDER BY ABS(%s), o.id LIMIT 1)) FROM doses d"
		total   = "SELECT SUM((SELECT $total(o.v)" + all + " AND %s)) FROM doses d"
	)
	return []question{
		{"closest result", [][2]string{
			{"difference", fmt.Sprintf(closest, "$exactly")},
			{"epoch", fmt.Sprintf(closest, "EPOCH(o.taken - d.given)")},
			{"row number", "SELECT SUM(v) FROM (SELECT o.v, ROW_NUMBER() OVER (PARTITION BY d.id " +
				"ORDER BY ABS($exactly), o.id) n" + dosePairs + "TRUE) x WHERE n = 1"},
		}},
		{"time to nearest", [][2]string{
			{"asof", "SELECT SUM($elapsed) FROM doses d ASOF JOIN results o ON o.patient = d.patient " +
				"AND o.taken $before d.given"},
			{"extreme", "SELECT SUM((SELECT $extreme($elapsed)" + nearDose + ")) FROM doses d"},
			{"ordered", "SELECT SUM((SELECT $elapsed" + nearDose + " ORDER BY 1 $nearest LIMIT 1)) FROM doses d"},
		}},
		{"total after a gap", [][2]string{
			{"shifted", fmt.Sprintf(total, "o.taken >= d.given + INTERVAL $minutes MINUTE")},
			{"difference", fmt.Sprintf(total, "$elapsed >= $minutes")},
			{"interval", fmt.Sprintf(total, "o.taken - d.given >= INTERVAL $minutes MINUTE")},
		}},
	}
}

func intervalQuestions() []question {
	const (
		pairs = "SELECT COUNT(*)" + dosePairs
		soon  = "o.taken BETWEEN d.given AND d.given + INTERVAL $minutes MINUTE"
	)
	return []question{
		{"higher soon after", [][2]string{
			{"time first", pairs + soon + " AND o.v > d.v"},
			{"value first", pairs + "o.v > d.v AND " + soon},
			{"difference", pairs + "o.v > d.v AND $elapsed BETWEEN 0 AND $minutes"},
			{"seconds", pairs + "o.v > d.v AND o.seconds - d.seconds BETWEEN 0 AND $seconds"},
			{"subquery", "SELECT SUM((SELECT COUNT(*) FROM results o WHERE o.patient = d.patient AND o.v > d.v AND " +
				soon + ")) FROM doses d"},
		}},
		{"during a dose", [][2]string{
			{"or null", pairs + "o.taken >= d.given AND (o.taken < d.ended OR d.ended IS NULL)"},
			{"coalesce", pairs + "o.taken >= d.given AND o.taken < COALESCE(d.ended, TIMESTAMP '9000-01-01 00:00:00')"},
		}},
	}
}

func totalQuestions() []question {
	const squares = "SELECT SUM((v - m) * (v - m)) AS " + approxPrefix + "x FROM "
	return []question{
		{"total so far", [][2]string{
			{"window", "SELECT SUM(x) FROM (SELECT $total(v)" + sinceStart + " x FROM results) t"},
			{"scalar", "SELECT SUM((SELECT $total(o.v)" + nearResult + ")) FROM results r"},
			{"lateral", "SELECT SUM(x) FROM results r, LATERAL (SELECT $total(o.v) x" + nearResult + ") t"},
			{"with ties", "SELECT SUM((SELECT $total(o.v) FROM results o WHERE o.patient = r.patient " +
				"AND (o.taken, o.id) $strictly (r.taken, r.id))) FROM results r"},
			{"self join", "SELECT SUM(x) FROM (SELECT $total(o.v) x" + selfPairs + " GROUP BY r.id) t"},
		}},
		{"higher before", [][2]string{
			{"window", "SELECT COUNT(*) FROM (SELECT v, MAX(v)" + sinceStart + " x FROM results) t WHERE x > v"},
			{"exists", "SELECT COUNT(*) FROM results r WHERE EXISTS (SELECT 1" + nearResult + " AND o.v > r.v)"},
			{"any", "SELECT COUNT(*) FROM results r WHERE v < ANY (SELECT o.v" + nearResult + ")"},
		}},
		{"deviations", [][2]string{
			{"window", squares + "(SELECT v, AVG(v) OVER (PARTITION BY patient) m FROM results) t"},
			{"join", squares + "results JOIN " + perPatient + " USING (patient)"},
			{"scalar", squares + "(SELECT v, " + ownMean + " m FROM results r) t"},
		}},
		{"means of a few", [][2]string{
			{"join", "SELECT COUNT(*) FROM results JOIN " + perPatient + " USING (patient) WHERE id < 20 AND v > m"},
			{"scalar", "SELECT COUNT(*) FROM results r WHERE id < 20 AND v > " + ownMean},
		}},
	}
}

// combinedQuestions ask more of a history than its nearest row or one total.
func combinedQuestions() []question {
	const (
		earlier  = dosePairs + "o.taken $before d.given"
		patients = " JOIN (SELECT DISTINCT patient FROM doses WHERE v > 50) p ON p.patient = d.patient"
	)
	return []question{
		{"two totals", [][2]string{
			{"lateral", "SELECT SUM(n + s) FROM doses d, LATERAL (SELECT COUNT(*) n, SUM(o.v) s" + nearDose + ") x"},
			{"scalars", "SELECT SUM((SELECT COUNT(*)" + nearDose + ") + (SELECT SUM(o.v)" + nearDose +
				")) FROM doses d"},
		}},
		{"total in a cohort", [][2]string{
			{"scalar", "SELECT SUM((SELECT $total(o.v)" + nearDose + ")) FROM doses d" + patients},
			{"joined last", "SELECT SUM(x) FROM (SELECT $total(o.v) x" + earlier + patients + " GROUP BY d.id) t"},
		}},
		{"peak", [][2]string{
			{"extreme", "SELECT SUM((SELECT MAX(o.v)" + nearDose + ")) FROM doses d"},
			{"ordered", "SELECT SUM((SELECT o.v" + nearDose + " ORDER BY o.v DESC LIMIT 1)) FROM doses d"},
		}},
		{"any result", [][2]string{
			{"exists", "SELECT COUNT(*) FROM doses d WHERE EXISTS (SELECT 1" + nearDose + ")"},
			{"distinct", "SELECT COUNT(DISTINCT d.id)" + earlier},
		}},
	}
}
