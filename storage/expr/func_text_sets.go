package expr

import (
	"fmt"
	"math/bits"
	"net/netip"

	"github.com/assaydb/assay/storage/schema"
)

// textSetFunctions are MySQL's functions on sets of bits and on addresses.
func textSetFunctions() []*function {
	b, v := schema.TypeBoolean, schema.TypeVarchar
	custom := func(f *function) *function { f.NullRule = NullCustom; return f }
	is := func(name, doc string, f func(s []byte) bool) *function {
		return textFunction(name, "text", doc, 1, 1, b, "t", func(r *row) error { r.setBool(f(r.text(0))); return nil })
	}
	address := func(f func(netip.Addr) bool) func(s []byte) bool {
		return func(s []byte) bool {
			a, err := netip.ParseAddr(string(s))
			return err == nil && a.Zone() == "" && f(a)
		}
	}
	return []*function{
		custom(textFunction("make_set", "bits, a, b, ...",
			"The arguments whose bits are set, separated by commas; NULLs are left out.", 2, -1, v, "ut", makeSetRow)),
		textFunction("export_set", "bits, on, off, separator, count",
			"on or off for each of count bits (default 64), lowest first.", 3, 5, v, "uttti", exportSetRow),
		textFunction("format_bytes", "n", "A byte count in human-readable units.", 1, 1, v, "d", formatBytesRow),
		is("is_uuid", "Whether a text is a UUID, with hyphens, without, or in braces.", isUUID),
		is("is_ipv4", "Whether a text is an IPv4 address.", address(netip.Addr.Is4)),
		is("is_ipv6", "Whether a text is an IPv6 address.", address(netip.Addr.Is6)),
		textFunction("inet_aton", "address", "The number of an IPv4 address; NULL for invalid input.",
			1, 1, schema.TypeInt64, "t", inetAtonRow),
		textFunction("inet_ntoa", "n", "The IPv4 address of a number.", 1, 1, v, "u", inetNtoaRow),
	}
}

func makeSetRow(r *row) error {
	if r.null(0) {
		return nil
	}

	r.set = true
	first := true
	for rest := uint64(r.i64(0)); rest != 0; rest &= rest - 1 {
		i := bits.TrailingZeros64(rest) + 1
		if i >= len(r.in) {
			break
		}
		if r.null(i) {
			continue
		}
		if !first {
			r.add(',')
		}
		first = false
		r.setBytes(r.text(i))
	}
	return nil
}

func exportSetRow(r *row) error {
	sep := []byte{','}
	if len(r.in) > 3 {
		sep = r.text(3)
	}

	n := r.argOr(4, 64)
	if n < 0 || n > 64 {
		n = 64
	}

	r.set = true
	limit := len(r.out.Data) + MaxTextBytes
	for i := range n {
		if i > 0 {
			r.setBytes(sep)
		}
		if r.i64(0)>>i&1 != 0 {
			r.setBytes(r.text(1))
		} else {
			r.setBytes(r.text(2))
		}
		if len(r.out.Data) > limit {
			return errTooLong
		}
	}
	return nil
}

func formatBytesRow(r *row) error {
	x, unit := r.f64(0), 0
	units := [...]string{"bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"}
	for (x >= 1024 || x <= -1024) && unit < len(units)-1 {
		x /= 1024
		unit++
	}
	if unit == 0 {
		r.setText(fmt.Sprintf("%4.0f %s", x, units[0]))
		return nil
	}
	r.setText(fmt.Sprintf("%.2f %s", x, units[unit]))
	return nil
}

func isUUID(s []byte) bool {
	if len(s) == 38 && s[0] == '{' && s[37] == '}' {
		s = s[1:37]
	}
	if len(s) != 36 && len(s) != 32 {
		return false
	}

	for i, c := range s {
		hyphen := len(s) == 36 && (i == 8 || i == 13 || i == 18 || i == 23)
		if hyphen != (c == '-') || !hyphen && digitValue(c) > 15 {
			return false
		}
	}
	return true
}

func inetAtonRow(r *row) error {
	if a, err := netip.ParseAddr(string(r.text(0))); err == nil && a.Is4() {
		b := a.As4()
		r.setInt(int64(b[0])<<24 | int64(b[1])<<16 | int64(b[2])<<8 | int64(b[3]))
	}
	return nil
}

func inetNtoaRow(r *row) error {
	if n := r.i64(0); n >= 0 && n < 1<<32 {
		r.setText(netip.AddrFrom4([4]byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}).String())
	}
	return nil
}
