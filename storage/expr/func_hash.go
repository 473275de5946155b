package expr

import (
	"crypto/md5"  //nolint:gosec // MD5() is a function of SQL, no defence
	"crypto/sha1" //nolint:gosec // SHA1() is a function of SQL, no defence
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"hash/crc32"

	"github.com/assaydb/assay/storage/schema"
)

func hashFunctions() []*function {
	digest := func(name, doc string, f digester, aliases ...string) *function {
		return &function{
			Function: Function{name, "hash", []string{upperSignature(name, "text")}, doc, NullStrict, Immutable},
			aliases:  aliases,
			min:      1,
			max:      1,
			bind:     signature(schema.TypeVarchar, "t"),
			row:      stateless(f.row),
		}
	}
	return []*function{
		digest("md5", "The MD5 digest in hexadecimal.", appendMD5),
		digest("sha1", "The SHA-1 digest in hexadecimal.", appendSHA1, "sha"),
		{
			Function: Function{
				"sha2", "hash",
				[]string{"SHA2(text, bits)"},
				"The SHA-2 digest of 224, 256 (also 0), 384 or 512 bits in hexadecimal; NULL for others.",
				NullStrict, Immutable,
			},
			min:  2,
			max:  2,
			bind: signature(schema.TypeVarchar, "ti"),
			row:  stateless(sha2Row),
		},
		digest("sha256", "The SHA-256 digest in hexadecimal.", appendSHA256),
		digest("sha512", "The SHA-512 digest in hexadecimal.", appendSHA512),
		{
			Function: Function{
				"crc32", "hash", []string{"CRC32(text)"}, "The CRC-32 (IEEE) checksum.", NullStrict, Immutable,
			},
			min:  1,
			max:  1,
			bind: signature(schema.TypeUint64, "t"),
			row:  stateless(func(r *row) error { r.setInt(int64(crc32.ChecksumIEEE(r.text(0)))); return nil }),
		},
	}
}

// digester appends the digest of s in hexadecimal.
type digester func(dst, s []byte) []byte

func (f digester) row(r *row) error {
	r.extend(func(dst []byte) []byte { return f(dst, r.text(0)) })
	return nil
}

//nolint:gosec // see above
func appendMD5(dst, s []byte) []byte { d := md5.Sum(s); return hex.AppendEncode(dst, d[:]) }

//nolint:gosec // see above
func appendSHA1(dst, s []byte) []byte { d := sha1.Sum(s); return hex.AppendEncode(dst, d[:]) }

func appendSHA224(dst, s []byte) []byte { d := sha256.Sum224(s); return hex.AppendEncode(dst, d[:]) }

func appendSHA256(dst, s []byte) []byte { d := sha256.Sum256(s); return hex.AppendEncode(dst, d[:]) }

func appendSHA384(dst, s []byte) []byte { d := sha512.Sum384(s); return hex.AppendEncode(dst, d[:]) }

func appendSHA512(dst, s []byte) []byte { d := sha512.Sum512(s); return hex.AppendEncode(dst, d[:]) }

func sha2Row(r *row) error {
	switch r.i64(1) {
	case 224:
		return digester(appendSHA224).row(r)
	case 0, 256:
		return digester(appendSHA256).row(r)
	case 384:
		return digester(appendSHA384).row(r)
	case 512:
		return digester(appendSHA512).row(r)
	}
	return nil
}

// base64Line is where MySQL breaks the lines of TO_BASE64.
const base64Line = 76

func toBase64Row(r *row) error {
	r.set = true
	enc := base64.StdEncoding.EncodeToString(r.text(0))
	for len(enc) > base64Line {
		r.setText(enc[:base64Line])
		r.add('\n')
		enc = enc[base64Line:]
	}
	r.setText(enc)
	return nil
}

func fromBase64Row(r *row) error {
	clean := make([]byte, 0, len(r.text(0)))
	for _, c := range r.text(0) {
		if c != ' ' && c != '\n' && c != '\r' && c != '\t' {
			clean = append(clean, c)
		}
	}
	if out, err := base64.StdEncoding.AppendDecode(nil, clean); err == nil {
		r.setBytes(out)
	}
	return nil
}
