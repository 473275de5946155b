package protection

import "context"

// MixUpVariable is the variable by which the author of an UPDATE declares a mix-up.
const MixUpVariable = "assay_mix_up"

type mixUpKey struct{}

// DeclaringMixUp returns a context in which rows that leave a patient's number were another patient's all along, so
// that an opt-out need not follow them.
func DeclaringMixUp(ctx context.Context, declares bool) context.Context {
	return context.WithValue(ctx, mixUpKey{}, declares)
}

// DeclaresMixUp is the inverse of DeclaringMixUp.
func DeclaresMixUp(ctx context.Context) bool {
	declares, _ := ctx.Value(mixUpKey{}).(bool)
	return declares
}
