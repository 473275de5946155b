import { isNumeric, isTemporal } from "../lib/values";
import { PLATFORM_ZONE, platformZone, timeZones } from "../lib/zone";
import { measure } from "../text/measure";
import type { Choice } from "../widgets/form";

const holdsCodes = (type: string) => /^(VARCHAR|\w*INT\b)/.test(type);

const CODE = { suits: holdsCodes, roomy: "VARCHAR" };
const NUMBER = { suits: isNumeric, roomy: "DECIMAL(18,4)" };

/** The parts of a result, with the types that they can have, and one that holds what any hospital sends. */
export const ROLES: {
  role: keyof typeof measure.roles;
  suits(type: string): boolean;
  roomy: string;
  required?: boolean;
}[] = [
  { role: "time", suits: isTemporal, roomy: "TIMESTAMP" },
  { role: "test", ...CODE, required: true },
  { role: "name", ...CODE },
  { role: "value", ...NUMBER, required: true },
  { role: "unit", ...CODE },
  { role: "ref_low", ...NUMBER },
  { role: "ref_high", ...NUMBER },
];

export const zoneChoices = (): Choice[] => [
  [PLATFORM_ZONE, measure.platformZone(platformZone.value || "UTC")],
  ...timeZones(),
];
