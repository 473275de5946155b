package mysql

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
)

// openings has MySQL's wording for each error number, because tools recognize errors by it. Our own explanation
// follows. {first} and {last} are the names that the explanation quotes.
var openings = map[int]string{
	1007: "Can't create database '{first}'; database exists",
	1008: "Can't drop database '{first}'; database doesn't exist",
	1021: "Disk full",
	1040: "Too many connections",
	1041: "Out of memory",
	1043: "Bad handshake",
	1044: "Access denied for user {account} to database '{first}'",
	1045: "Access denied for user {account}",
	1047: "Unknown command",
	1048: "Column '{first}' cannot be null",
	1049: "Unknown database '{first}'",
	1050: "Table '{first}' already exists",
	1051: "Unknown table '{first}'",
	1052: "Column '{first}' in field list is ambiguous",
	1053: "Server shutdown in progress",
	1054: "Unknown column '{last}' in 'field list'",
	1055: "Expression of SELECT list is not in GROUP BY clause and contains nonaggregated column '{first}'",
	1060: "Duplicate column name '{last}'",
	1064: "You have an error in your SQL syntax; check the manual that corresponds to your MySQL server version " +
		"for the right syntax to use near '{near}' at line {line}",
	1065: "Query was empty",
	1066: "Not unique table/alias: '{first}'",
	1094: "Unknown thread id: {first}",
	1102: "Incorrect database name '{first}'",
	1111: "Invalid use of group function",
	1114: "The table is full",
	1115: "Unknown character set",
	1116: "Too many tables",
	1136: "Column count doesn't match value count",
	1142: "{verb} command denied to user {account}",
	1143: "SELECT command denied to user {account} for column '{first}'",
	1146: "Table '{table}' doesn't exist",
	1153: "Got a packet bigger than 'max_allowed_packet' bytes",
	1166: "Incorrect column name",
	1172: "Result consisted of more than one row",
	1193: "Unknown system variable '{first}'",
	1196: "Some non-transactional changed tables couldn't be rolled back",
	1210: "Incorrect arguments",
	1222: "The used SELECT statements have a different number of columns",
	1226: "User '{user}' has exceeded the '{limit}' resource",
	1227: "Access denied",
	1231: "Variable can't be set to the value of '{token}'",
	1232: "Incorrect argument type to variable",
	1235: "This version of MySQL doesn't yet support '{feature}'",
	1241: "Operand should contain 1 column(s)",
	1242: "Subquery returns more than 1 row",
	1243: "Unknown prepared statement handler",
	1264: "Out of range value",
	1288: "The target table {first} of the {verb} is not updatable",
	1292: "Incorrect value",
	1295: "This command is not supported in the prepared statement protocol yet",
	1298: "Unknown or incorrect time zone: '{token}'",
	1300: "Invalid utf8mb4 character string",
	1305: "FUNCTION assay.{token} does not exist",
	1317: "Query execution was interrupted",
	1352: "View's SELECT refers to a temporary table '{first}'",
	1365: "Division by 0",
	1390: "Prepared statement contains too many placeholders",
	1461: "Can't create more than max_prepared_stmt_count statements",
	1582: "Incorrect parameter count in the call to native function '{token}'",
	1690: "Value is out of range",
	1792: "Cannot execute statement in a READ ONLY transaction",
	1835: "Malformed communication packet",
	3024: "Query execution was interrupted, maximum statement execution time exceeded",
	3159: "Connections using insecure transport are prohibited",
	3948: "Loading local data is disabled; this must be enabled on both the client and server sides",
}

var (
	quotedName = regexp.MustCompile(`"((?:[^"\\]|\\.)*)"`)
	firstVerb  = regexp.MustCompile(
		`(?i)\b(select|insert|update|delete|create|alter|drop|truncate|rename|grant|revoke|show)\b`)
)

// statementError carries the text into which an error points.
type statementError struct {
	error
	sql string
}

func (e statementError) Unwrap() error { return e.error }

func newError(kind errs.Kind, code string, errno int, format string, args ...any) *errs.Error {
	e := errs.New(kind, code, format, args...)
	e.MySQL = errno
	return e
}

func errDraining() error { return errs.New(errs.Unavailable, "draining", "this node is shutting down") }

func (c *connection) sendError(err error) {
	p, code := problem.From(err), problem.MySQLCode(err)
	message := p.Detail
	if opening, ok := openings[code.Errno]; ok {
		message = c.placeholders(err, &p).Replace(opening) + ": " + message
	}
	if len(p.Suggestions) > 0 {
		message += "; did you mean " + strings.Join(p.Suggestions, " or ") + "?"
	}
	if p.Hint != "" {
		message += " (" + p.Hint + ")"
	}

	message = strings.ToValidUTF8(fmt.Sprintf("%.8000s", message), "?")
	c.conditions = nil
	c.addCondition("Error", code.Errno, message)
	if d, ok := errors.AsType[*planner.Doubts](err); ok && d.Corrected != "" && len(message) > maxClientMessageBytes {
		message = shortRefusal(d)
	}
	c.wire.Error(code.Errno, code.SQLState, message)
}

// maxClientMessageBytes is how much of a message the C clients keep: MYSQL_ERRMSG_SIZE, less the final zero.
const maxClientMessageBytes = 511

// shortRefusal has a corrected statement whole or not at all, since half of one might run without its last conditions.
func shortRefusal(d *planner.Doubts) string {
	finding, _, _ := strings.Cut(cmp.Or(d.Facts[0], d.Warnings[0].Message), "; ")
	start := fmt.Sprintf("the answer is doubtful (SET assay_accept = '%s' accepts it): %.150s. ", d.Codes(), finding)
	if whole := start + d.Offer(); len(whole) <= maxClientMessageBytes {
		return whole
	}
	return start + "SHOW ERRORS has the details, and a statement to run instead"
}

func (c *connection) placeholders(err error, p *api.Problem) *strings.Replacer {
	statement, _ := errors.AsType[statementError](err)
	near, token, line := locate(statement.sql, p.SQL)
	first, last := token, token
	if names := quotedName.FindAllStringSubmatch(p.Detail, -1); names != nil {
		first, last = names[0][1], names[len(names)-1][1]
	}

	table := first
	if !strings.Contains(table, ".") {
		table = system.Database + "." + table
	}

	var user, limit string
	if c.login != nil {
		user = c.login.User
	}
	if p.Quota != nil {
		limit = p.Quota.Limit
	}

	return strings.NewReplacer(
		"{feature}", unsupportedFeature(p.Detail, token),
		"{first}", first, "{last}", last, "{near}", near, "{token}", token, "{line}", strconv.Itoa(line),
		"{user}", user, "{account}", fmt.Sprintf("'%.64s'@'%s'", user, c.origin().Address), "{limit}", limit,
		"{verb}", strings.ToUpper(cmp.Or(firstVerb.FindString(statement.sql), "insert")), "{table}", table,
	)
}

// unsupportedFeature names what an error refuses. Its position may be that of an operand, which is not to blame.
func unsupportedFeature(detail, token string) string {
	_, feature, found := strings.Cut(strings.Replace(detail, "supported yet: ", "supported: ", 1), "not supported: ")
	if !found || token != "" && slices.Contains(strings.Fields(feature), strings.ToUpper(token)) {
		return token
	}
	return feature
}

// locate returns the text at an error's position. A position without an excerpt may be next to a password.
func locate(sql string, at *errs.SQLPos) (near, token string, line int) {
	if at == nil {
		return "", "", 1
	}
	if at.Excerpt == "" || at.Prepared != "" || at.Offset > len(sql) {
		return "", "", at.Line
	}

	near = fmt.Sprintf("%.80s", sql[at.Offset:])
	token, _, _ = strings.Cut(near[:min(at.Length, len(near))], "(")
	return near, strings.Trim(token, "'`"), at.Line
}
