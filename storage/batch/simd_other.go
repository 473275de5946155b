//go:build !amd64

package batch

import "github.com/assaydb/assay/storage/decimal"

const haveSIMD = false

func parseTailsAVX2(*uint32, int, *byte, *tail) bool { return false }

func formatUUIDsAVX2(*byte, *decimal.Int128, int, *uuidLayout) {}
