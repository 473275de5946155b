package parquetmeta

// Field repetition types.
const (
	Required = iota
	Optional
	Repeated
)

// Legacy converted types, superseded by logical types.
const (
	ConvertedUTF8 = iota
	ConvertedMap
	ConvertedMapKeyValue
	ConvertedList
	ConvertedEnum
	ConvertedDecimal
	ConvertedDate
	ConvertedTimeMillis
	ConvertedTimeMicros
	ConvertedTimestampMillis
	ConvertedTimestampMicros
	ConvertedUint8
	ConvertedUint16
	ConvertedUint32
	ConvertedUint64
	ConvertedInt8
	ConvertedInt16
	ConvertedInt32
	ConvertedInt64
	ConvertedJSON
	ConvertedBSON
	ConvertedInterval
)

// Parquet's physical types, as numbered in parquet.thrift.
const (
	TypeBoolean = iota
	TypeInt32
	TypeInt64
	TypeInt96
	TypeFloat
	TypeDouble
	TypeByteArray
	TypeFixedLenByteArray
)

// Members of the LogicalType union.
const (
	LogicalString    = 1
	LogicalMap       = 2
	LogicalList      = 3
	LogicalEnum      = 4
	LogicalDecimal   = 5
	LogicalDate      = 6
	LogicalTime      = 7
	LogicalTimestamp = 8
	LogicalInteger   = 10
	LogicalUnknown   = 11
	LogicalJSON      = 12
	LogicalBSON      = 13
	LogicalUUID      = 14
	LogicalFloat16   = 15
	LogicalVariant   = 16
	LogicalGeometry  = 17
	LogicalGeography = 18
)

// Parquet's encodings, as numbered in parquet.thrift.
const (
	EncPlain                = 0
	EncPlainDictionary      = 2
	EncRLE                  = 3
	EncBitPacked            = 4
	EncDeltaBinaryPacked    = 5
	EncDeltaLengthByteArray = 6
	EncDeltaByteArray       = 7
	EncRLEDictionary        = 8
	EncByteStreamSplit      = 9
)

// Parquet's compression codecs, as numbered in parquet.thrift.
const (
	CodecUncompressed = iota
	CodecSnappy
	CodecGzip
	CodecLZO
	CodecBrotli
	CodecLZ4 // Hadoop's framing around LZ4 blocks
	CodecZstd
	CodecLZ4Raw
)

// The page types of parquet.thrift.
const (
	PageData   = 0
	PageIndex  = 1
	PageDict   = 2
	PageDataV2 = 3
)
