package fragment

import "github.com/assaydb/assay/storage/wire"

// AppendPlan encodes a whole plan. Nodes exchange only fragments; the golden files hold plans.
func AppendPlan(dst []byte, p *Plan) ([]byte, error) { return encode(dst, p.wire) }

// DecodePlan is the inverse of AppendPlan.
func DecodePlan(b []byte) (*Plan, error) {
	p := &Plan{}
	return p, decode(b, p.wire)
}

func (p *Plan) wire(c *codec) {
	wire.List(c.w, &p.Stages, 1, maxStages, c.wireFragment)
	c.wireFields(&p.Fields)
}
