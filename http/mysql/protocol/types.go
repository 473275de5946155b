package protocol

import (
	"cmp"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MySQL's type codes.
const (
	typeDecimal    = 0
	typeTiny       = 1
	typeShort      = 2
	typeLong       = 3
	typeFloat      = 4
	typeDouble     = 5
	typeNull       = 6
	typeTimestamp  = 7
	typeLongLong   = 8
	typeInt24      = 9
	typeDate       = 10
	typeTime       = 11
	typeDateTime   = 12
	typeYear       = 13
	typeJSON       = 245
	typeNewDecimal = 246
	typeVarString  = 253
)

// Collation IDs. SHOW COLLATION must list each.
const (
	utf8mb4Bin      = 46
	latin1Bin       = 47
	binaryCollation = 63
)

// Column flags.
const (
	unsignedFlag = 1 << 5
	binaryFlag   = 1 << 7
)

// columnType is a type as clients see it.
type columnType struct {
	code     byte
	length   uint64 // of the longest value as text
	decimals byte
}

var columnTypes = map[schema.Kind]columnType{
	schema.Boolean:   {typeTiny, 1, 0},
	schema.Int8:      {typeTiny, 4, 0},
	schema.Uint8:     {typeTiny, 3, 0},
	schema.Int16:     {typeShort, 6, 0},
	schema.Uint16:    {typeShort, 5, 0},
	schema.Int32:     {typeLong, 11, 0},
	schema.Uint32:    {typeLong, 10, 0},
	schema.Int64:     {typeLongLong, 20, 0},
	schema.Uint64:    {typeLongLong, 20, 0},
	schema.Double:    {typeDouble, 26, 31}, // 31: as many decimals as the value needs
	schema.Date:      {typeDate, 10, 0},
	schema.Timestamp: {typeDateTime, 26, 6},
	schema.Time:      {typeTime, 17, 6},
	schema.JSON:      {typeJSON, 1<<31 - 1, 0},
}

func columnTypeOf(t schema.Type) columnType {
	if t.Kind == schema.Decimal { // clients subtract the sign and the point to get the precision
		return columnType{typeNewDecimal, uint64(t.Precision + 1 + min(t.Scale, 1)), t.Scale}
	}
	if known, ok := columnTypes[t.Kind]; ok {
		return known
	}
	// Text can be longer, but tools refuse to group by what is declared as LONGTEXT.
	return columnType{typeVarString, 4 * 65535, 0}
}

// integerSize returns the bytes of an integer in the binary protocol, and 0 for other types.
func integerSize(code byte) int {
	switch code {
	case typeTiny:
		return 1
	case typeShort, typeYear:
		return 2
	case typeLong, typeInt24:
		return 4
	case typeLongLong:
		return 8
	}
	return 0
}

// Origin names the column of a table that a result column shows. It is zero for a computed one.
type Origin struct {
	Alias           string // of the table in FROM
	Database, Table string
	Column          string
}

func originAt(origins []Origin, i int) Origin {
	if i < len(origins) {
		return origins[i]
	}
	return Origin{}
}

func columnDefinition(f batch.Field, from Origin, charset Charset) []byte {
	t := columnTypeOf(f.Type)
	var collation, flags uint64 = binaryCollation, binaryFlag
	if t.code == typeVarString || t.code == typeJSON {
		collation, flags = charset.collation(), 0
	}
	if t.code == typeVarString && charset == Latin1 {
		t.length /= 4
	}
	if f.Type.IsUnsigned() {
		flags |= unsignedFlag
	}

	var p []byte
	for _, name := range []string{"def", from.Database, from.Alias, from.Table, f.Name, cmp.Or(from.Column, f.Name)} {
		p = appendText(p, charset.encode(name))
	}
	p = append(p, 12) // the size of the rest
	p = appendFixed(appendFixed(p, collation, 2), t.length, 4)
	p = appendFixed(append(p, t.code), flags, 2)
	return append(p, t.decimals, 0, 0)
}
