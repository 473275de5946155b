package comparison

import (
	"testing"
)

func TestQuartilesOfLimitsAreBounds(t *testing.T) {
	var all []figure
	for i, sign := range []string{"<=", "<=", "<=", "", "", "", "", "", ">="} {
		all = append(all, figure{value: float64(i), sign: sign})
	}
	cell := newCell(Key{Figure: Median}, all)
	if cell.Quartiles != [3]float64{2, 4, 6} || cell.Signs != [3]string{"<=", "", ""} {
		t.Errorf("got %+v", cell)
	}
}
