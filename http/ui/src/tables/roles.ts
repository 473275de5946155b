import { isNumeric, isTemporal } from "../lib/values";
import type { measure } from "../text/measure";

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
