import { deepEqual, equal } from "node:assert/strict";
import { test } from "node:test";
import { cronInWords, cronOf, timingOf } from "../src/lib/cron";
import { type Compared, standingOf } from "../src/research/standing";

test("a hospital stands apart only where neither rounding, chance nor a limit explains it", () => {
  const sodium: Compared = { figure: "median", quartiles: [140, 140, 140] };
  deepEqual(
    [137, 141, 143].map((own) => standingOf({ ...sodium, own })),
    ["low", undefined, "high"],
  );
  equal(standingOf({ ...sodium, own: 150, own_sign: "<=" }), undefined);
  equal(standingOf({ ...sodium, own: 130, signs: ["<=", "", ""] }), undefined);

  const share: Compared = { figure: "abnormal_percent", quartiles: [4, 5, 6], own: 13 };
  deepEqual(
    [15, 500].map((patients) => standingOf({ ...share, patients })),
    [undefined, "high"],
  );
});

test("the form of a schedule keeps its times", () => {
  for (const cron of ["0 0 * * *", "0 6 * * 0", "0 23 * * 6", "0 6 31 * *"]) equal(cronOf(timingOf(cron)!), cron);
  for (const cron of ["30 6 * * *", "0 6 1 * 1", "0 6 * 2 *", "@daily"]) equal(timingOf(cron), undefined);
  equal(cronInWords("0 6 * * 0"), "Every Sunday at 06:00");
});
