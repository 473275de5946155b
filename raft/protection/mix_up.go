package protection

// MixUpVariable is the variable by which the author of an UPDATE declares a mix-up.
const MixUpVariable = "assay_mix_up"
