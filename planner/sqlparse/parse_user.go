package sqlparse

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/bytesize"
)

// putUser reads
//
//	account [IDENTIFIED [WITH plugin] BY password [REPLACE old]], ...
//	[DEFAULT ROLE roles] [ATTRIBUTE attributes] [ACCOUNT LOCK | UNLOCK] [VALID UNTIL time] [WITH limits]
func (p *accessParser) putUser(create bool) Statement {
	n := &PutUser{Create: create, Attributes: map[string][]string{}, Accounts: readList(p.wordReader, p.identified)}
	if a := n.Accounts[0]; !create && len(n.Accounts) == 1 && a.Password != nil && !p.common.Lenient {
		if old := p.oldPassword(); old != nil || p.done() {
			return &SetPassword{Account: a, Old: old}
		}
	}

	for !p.done() {
		switch {
		case p.accept("DEFAULT ROLE ALL"):
		case p.accept("DEFAULT ROLE", "IN ROLE", "WITH ROLE", "ROLE"):
			n.Roles = append(n.Roles, p.names()...)
		case p.accept("ATTRIBUTE", "ATTRIBUTES", "SET ATTRIBUTE", "WITH ATTRIBUTE"):
			p.attributes(n.Attributes)
		case p.accept("VALID UNTIL"):
			n.ValidUntil = new(p.end())
		case p.accept("ACCOUNT LOCK"):
			n.Locked = new(true)
		case p.accept("ACCOUNT UNLOCK"):
			n.Locked = new(false)
		case p.src.TypeAt(p.at) == vt.WITH:
			n.Limits = append(n.Limits, p.limits()...)
		default:
			p.fail("IDENTIFIED BY directly after the name, DEFAULT ROLE, ATTRIBUTE, ACCOUNT LOCK or UNLOCK, " +
				"VALID UNTIL, or WITH")
		}
	}
	return n
}

// putRole reads names [REQUIRE SSO | NONE] [WITH limits]. The clauses may be swapped.
func (p *accessParser) putRole(create bool) Statement {
	n := &PutRole{Create: create, Names: p.names(), Limits: p.limits()}
	switch {
	case !p.accept("REQUIRE"):
		return n
	case p.accept("SSO"):
		n.RequireSSO = new(true)
	case p.accept("NONE"):
		n.RequireSSO = new(false)
	default:
		p.fail("SSO or NONE")
	}
	n.Limits = append(n.Limits, p.limits()...)
	return n
}

// end reads the time after VALID UNTIL.
func (p *accessParser) end() time.Time {
	if p.accept("NULL") {
		return time.Time{}
	}

	p.accept("DATE", "TIMESTAMP")
	text := p.text()
	end, err := access.ParseEnd(text)
	if err != nil || text == "" {
		p.reject("a date such as '2027-07-01', a time such as '2027-07-01 18:00:00+02:00', or 'infinity'")
	}
	return end
}

func (p *accessParser) identified() Account {
	a := p.accountOrSelf()
	if p.accept("WITH PASSWORD", "PASSWORD =", "PASSWORD") { // as in Postgres and Snowflake
		a.Password = p.secret()
		return a
	}
	if !p.accept("IDENTIFIED") {
		return a
	}
	if p.accept("WITH") {
		p.name() // MySQL's plugin; the hash is always argon2id
	}
	p.expect("BY")
	a.Password = p.secret()
	return a
}

// setPassword reads [FOR account] = password [REPLACE old].
func (p *accessParser) setPassword() Statement {
	n := &SetPassword{}
	if p.accept("FOR") {
		n.Account = p.accountOrSelf()
	}
	p.expect("=")
	n.Password, n.Old = p.secret(), p.oldPassword()
	return n
}

func (p *accessParser) oldPassword() *Secret {
	if !p.accept("REPLACE") {
		return nil
	}
	return p.secret()
}

func (p *accessParser) secret() *Secret {
	if p.src.TypeAt(p.at) != vt.VALUE_ARG {
		return &Secret{Text: p.text()}
	}

	t := p.src.Tokens[p.at]
	p.at++
	if i, ok := slices.BinarySearch(p.src.Placeholders, t.Start); ok {
		return &Secret{Param: strconv.Itoa(i + 1)}
	}
	return &Secret{Param: strings.TrimPrefix(t.Value, ":")}
}

func (p *accessParser) accountOrSelf() Account {
	if p.accept("CURRENT_USER ( )", "CURRENT_USER", "USER ( )") {
		return Account{}
	}
	return p.account()
}

// account reads name[@host]. There is one account per name; the host only gives a new user its allowed networks.
func (p *accessParser) account() Account {
	a := Account{Name: p.subject(p.name())}
	if !p.accept("@") {
		return a
	}

	host := p.name()
	if network, ok := parseNetwork(host); ok {
		a.Networks = []netip.Prefix{network}
	} else if strings.EqualFold(host, "localhost") {
		a.Networks = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}
	} else if host != "%" {
		p.reject("'%', 'localhost' or a network such as '10.1.0.0/16'; a name that contains @ needs quotes")
	}
	return a
}

// names reads [USER | ROLE] account, ... Without a name after it, USER or ROLE is itself the name.
func (p *accessParser) names() []string {
	return readList(p.wordReader, func() string {
		start := p.at
		if p.accept("USER", "ROLE") &&
			(p.done() || p.accept(",", "@", "TO", "FROM", "FOR", "WITH", "USING", "EXCEPT", "ATTRIBUTE", "ACCOUNT")) {
			p.at = start
		}
		return p.account().Name
	})
}

// parseNetwork reads 10.1.0.0/16, MySQL's 10.1.%, or a single address.
func parseNetwork(text string) (netip.Prefix, bool) {
	if head := strings.TrimRight(text, ".%"); strings.HasSuffix(text, ".%") {
		octets := min(4, strings.Count(head, ".")+1)
		text = fmt.Sprintf("%s%s/%d", head, strings.Repeat(".0", 4-octets), 8*octets)
	} else if addr, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(addr.Unmap(), addr.Unmap().BitLen()), true
	}
	network, err := netip.ParsePrefix(text)
	return network.Masked(), err == nil
}

func (p *accessParser) network() netip.Prefix {
	network, ok := parseNetwork(p.text())
	if !ok {
		p.reject("a network such as '10.1.0.0/16'")
	}
	return network
}

// attributes reads name = value | (values) | NULL, ... or, as in MySQL, a JSON object in a string.
func (p *accessParser) attributes(into map[string][]string) {
	if p.src.TypeAt(p.at) == vt.STRING && p.src.TypeAt(p.at+1) != '=' {
		if !decodeAttributes(p.text(), into) {
			p.reject("a JSON object of strings, numbers or lists of them")
		}
		return
	}

	for more := true; more; more = p.accept(",") {
		name := strings.ToLower(p.name())
		p.expect("=")
		if into[name] = nil; !p.accept("NULL") {
			into[name] = p.parenthesized(p.value)
		}
	}
}

func decodeAttributes(text string, into map[string][]string) bool {
	var object map[string]any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if !json.Valid([]byte(text)) || decoder.Decode(&object) != nil {
		return false
	}

	for name, value := range object {
		items, isList := value.([]any)
		if !isList && value != nil {
			items = []any{value}
		}
		var values []string
		for _, item := range items {
			switch item.(type) {
			case string, json.Number, bool:
				values = append(values, fmt.Sprint(item))
			default:
				return false
			}
		}
		into[strings.ToLower(name)] = values
	}
	return true
}

// limits reads [WITH limit [,] limit ...].
func (p *accessParser) limits() (changes LimitChanges) {
	if !p.accept("WITH") {
		return nil
	}
	for change := p.limit(); change != nil; change = p.limit() {
		changes = append(changes, change)
		p.accept(",")
	}
	if changes == nil {
		p.fail("MAX_REQUESTS_PER_SECOND, MAX_CONCURRENT_QUERIES, MAX_ROWS_PER_HOUR, MAX_BYTES_PER_HOUR, " +
			"MAX_SCAN_BYTES_PER_QUERY, MAX_SCAN_BYTES_PER_DAY, MAX_SCAN_BYTES_PER_MONTH, " +
			"STRICT_WARNINGS ON or NETWORKS")
	}
	return changes
}

func (p *accessParser) limit() func(*access.Limits) {
	var n int64
	counted := func(name string) bool {
		found := p.accept(name+" =", name)
		if found {
			n = p.count()
		}
		return found
	}

	sized := func(name string) bool {
		found := p.accept(name+" =", name)
		if found {
			n = p.scanBytes()
		}
		return found
	}

	switch {
	case counted("MAX_REQUESTS_PER_SECOND"):
		return func(l *access.Limits) { l.RequestsPerSecond = n }
	case counted("MAX_CONCURRENT_QUERIES"), counted("MAX_USER_CONNECTIONS"):
		return func(l *access.Limits) { l.ConcurrentQueries = n }
	case counted("MAX_ROWS_PER_HOUR"):
		return func(l *access.Limits) { l.RowsPerHour = n }
	case counted("MAX_BYTES_PER_HOUR"):
		return func(l *access.Limits) { l.BytesPerHour = n }
	case sized("MAX_SCAN_BYTES_PER_QUERY"):
		return func(l *access.Limits) { l.ScanBytesPerQuery = n }
	case sized("MAX_SCAN_BYTES_PER_DAY"):
		return func(l *access.Limits) { l.ScanBytesPerDay = n }
	case sized("MAX_SCAN_BYTES_PER_MONTH"):
		return func(l *access.Limits) { l.ScanBytesPerMonth = n }
	case p.accept("STRICT_WARNINGS ON"):
		return func(l *access.Limits) { l.StrictWarnings = true }
	case p.accept("STRICT_WARNINGS OFF"):
		return func(l *access.Limits) { l.StrictWarnings = false }
	case p.accept("NETWORKS ANY"):
		return func(l *access.Limits) { l.Networks = nil }
	case p.accept("NETWORKS"):
		p.expect("(")
		networks := readList(p.wordReader, p.network)
		p.expect(")")
		return func(l *access.Limits) { l.Networks = networks }
	}
	return nil
}

// scanBytes reads a number of bytes, which may have a unit.
func (p *accessParser) scanBytes() int64 {
	const expected = "a number of bytes, or a size such as '50GB'"
	if p.src.TypeAt(p.at) == vt.INTEGRAL {
		return p.count()
	}
	n, err := bytesize.Parse(p.token(expected, vt.STRING, vt.ID))
	if err != nil {
		p.reject(expected)
	}
	return n
}
