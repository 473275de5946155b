package scatter

import "github.com/assaydb/assay/planner/fragment"

// IsSmall reports whether a plan would run on this node alone, once its missing segments are here.
func (s *Scatter) IsSmall(p *fragment.Plan) (small bool, missing int) {
	segments, small := s.newQuery(p).isSmall()
	return small, len(segments)
}
