package window

import (
	"github.com/assaydb/assay/storage/batch"
)

// evalRanking computes the functions that depend only on a row's position.
func evalRanking(s *Spec, b *Block) *batch.Vector {
	out := &batch.Vector{Type: s.Result, Len: b.Len}
	switch s.Name {
	case "percent_rank", "cume_dist":
		out.F = make([]float64, b.Len)
	default:
		out.I = make([]int64, b.Len)
	}

	peer := 0
	lo := 0
	for _, hi := range b.Partitions {
		switch s.Name {
		case "row_number":
			for i := lo; i < int(hi); i++ {
				out.I[i] = int64(i - lo + 1)
			}
		case "ntile":
			ntile(out.I[lo:hi], s.Number)
		default:
			peer = rankPartition(s.Name, out, b, lo, int(hi), peer)
		}
		lo = int(hi)
	}
	return out
}

// ntile divides the rows into n buckets. The first buckets take the remainder, one row each.
func ntile(dst []int64, n int64) {
	rows := int64(len(dst))
	size, larger := rows/n, rows%n
	bucket, left := int64(0), int64(0)
	for i := range dst {
		if left == 0 {
			bucket++
			left = size
			if bucket <= larger {
				left++
			}
		}
		left--
		dst[i] = bucket
	}
}

// rankPartition ranks one partition, given the index of its first peer group, and returns that index for the next
// partition.
func rankPartition(name string, out *batch.Vector, b *Block, lo, hi, peer int) int {
	rows := hi - lo
	dense, peers := int64(0), b.Peers()
	for from := lo; from < hi; peer++ {
		to := int(peers[peer])
		dense++
		switch name {
		case "rank":
			fill(out.I[from:to], int64(from-lo+1))
		case "dense_rank":
			fill(out.I[from:to], dense)
		case "percent_rank":
			fraction := 0.0
			if rows > 1 {
				fraction = float64(from-lo) / float64(rows-1)
			}
			fill(out.F[from:to], fraction)
		case "cume_dist":
			fill(out.F[from:to], float64(to-lo)/float64(rows))
		}
		from = to
	}
	return peer
}

func fill[T any](dst []T, x T) {
	for i := range dst {
		dst[i] = x
	}
}
