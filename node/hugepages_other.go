//go:build !linux

package node

import "github.com/assaydb/assay/node/config"

// HugePages is a no-op outside Linux.
func HugePages(*config.Settings) {}
