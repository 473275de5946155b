// One day of a three-node cluster, told in order. Screenshots go to .tools/e2e.
//
// While developing, ASSAY_E2E_FROM_DISK=1 uses dist without a Go build, and ASSAY_E2E_QUICK=1 skips axe.
import "./setup";
import "./hospital";
import "./analyst";
import "./markup";
import "./edges";
import "./operator";
