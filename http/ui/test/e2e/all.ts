// One day of a three-node cluster, told in order.
//
// ASSAY_E2E_SHOTS=1 photographs every screen into .tools/e2e. ASSAY_E2E_FROM_DISK=1 uses dist without a Go build.
import "./setup";
import "./reference";
import "./hospital";
import "./analyst";
import "./scale";
import "./keyboard";
import "./edges";
import "./markup";
import "./schedules";
import "./endpoints";
import "./rights";
import "./owners";
import "./auditor";
import "./usage";
import "./databases";
import "./tiers";
import "./asking";
import "./editing";
import "./attached";
import "./year";
import "./sources";
import "./consortium";
import "./charts";
import "./publications";
import "./measure";
import "./dashboards";
import "./erasures";
import "./exposure";
import "./undo";
import "./platform";
import "./studies";
import "./demo";
import "./operator";
import "./coverage";
