package kernel

import "math"

// These functions give the same bits as their scalar namesakes. The vector units take the usual numbers, and leave NaN
// for the others. dst is as long as x, and must not overlap it.

// Logs is Log for a column.
func Logs(dst, x []float64) { scaledLogs(dst, x, pair{hi: 1}, Log) }

// Logs2 is Log2 for a column.
func Logs2(dst, x []float64) { scaledLogs(dst, x, log2OfE, Log2) }

// Logs10 is Log10 for a column.
func Logs10(dst, x []float64) { scaledLogs(dst, x, log10OfE, Log10) }

func scaledLogs(dst, x []float64, factor pair, scalar func(float64) float64) {
	var lo [powRows]float64
	byBlocks(dst, x, scalar, func(at, blocks int) {
		scaledLogsAVX2(&dst[at], &lo[0], &x[at], blocks, &factor, &powTable[0], &powLanes)
	})
}

// Exps is Exp for a column.
func Exps(dst, x []float64) {
	var zeros [powRows]float64
	byBlocks(dst, x, Exp, func(at, blocks int) {
		expsAVX2(&dst[at], &x[at], &zeros[0], blocks, &powTable[0], &powLanes)
	})
}

// Pows is Pow for a column and one exponent.
func Pows(dst, x []float64, y float64) {
	var lo [powRows]float64
	byBlocks(dst, x, func(x float64) float64 { return Pow(x, y) }, func(at, blocks int) {
		scaledLogsAVX2(&dst[at], &lo[0], &x[at], blocks, &pair{hi: y}, &powTable[0], &powLanes)
		expsAVX2(&dst[at], &dst[at], &lo[0], blocks, &powTable[0], &powLanes)
	})
}

// powRows is the most rows that the vector units take at a time.
const powRows = 256

func byBlocks(dst, x []float64, scalar func(float64) float64, vector func(at, blocks int)) {
	done := 4 * vectorBlocks(len(x))
	for at := 0; at < done; at += powRows {
		vector(at, min(powRows, done-at)/4)
	}
	for i, y := range dst[:len(x)] {
		if i >= done || math.IsNaN(y) {
			dst[i] = scalar(x[i])
		}
	}
}

// powConstants has the constants of logOf and expOf for the vector units, each four times.
type powConstants struct {
	toStep, one, integers, unbias, smallest, largest, minusHalf, ln2Hi, ln2Lo lanes4
	stepsPerUnit, rounder, stepHi, stepLo, maxSquare                          lanes4

	logSeries [7]lanes4
	expSeries [5]lanes4
}

type lanes4 [4]float64

func four(x float64) lanes4 { return lanes4{x, x, x, x} }

var powLanes = powConstants{
	toStep: four(math.Float64frombits(1023<<52 - powStart + 1<<(stepBits-1))), // also biases the doublings
	one:    four(1), integers: four(0x1p52), unbias: four(0x1p52 + 1023),
	smallest: four(0x1p-1022), largest: four(math.MaxFloat64),
	minusHalf: four(-0.5), ln2Hi: four(ln2Hi), ln2Lo: four(ln2Lo),
	stepsPerUnit: four(powSteps / math.Ln2), rounder: four(0x1.8p52),
	stepHi: four(-ln2Hi / powSteps), stepLo: four(-ln2Lo / powSteps), maxSquare: four(707 * 707),
	logSeries: [...]lanes4{
		four(1.0 / 3), four(-1.0 / 4), four(1.0 / 5), four(-1.0 / 6), four(1.0 / 7), four(-1.0 / 8), four(1.0 / 9),
	},
	expSeries: [...]lanes4{four(0.5), four(1.0 / 6), four(1.0 / 24), four(1.0 / 120), four(1.0 / 720)},
}
