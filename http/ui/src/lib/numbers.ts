// Reads the numbers that people type. A browser's own field for numbers drops what its language does not expect, so
// that 0,0555 becomes 555.

const PLAIN = /^([-+]?)(\d*)(?:([.,])(\d*))?(e[-+]?\d+)?$/i;

/** The numbers that a field takes. */
export interface NumberRange {
  min?: number;
  max?: number;
  whole?: boolean;
}

export type Misreading = "noNumber" | "ambiguous" | "notWhole" | "tooLow" | "tooHigh";

/** Returns a number as SQL and JSON spell it, with a point, or why it is refused. An empty text stays empty. */
export function readNumber(typed: string, range: NumberRange = {}): { number: string; refusal?: Misreading } {
  const text = typed.normalize("NFKC").trim().replace("−", "-");
  if (!text) return { number: "" };
  const [, sign, whole, mark, fraction = "", exponent = ""] = PLAIN.exec(text) ?? [];
  const refuse = (refusal: Misreading) => ({ number: "", refusal });
  if (!whole && !fraction) return refuse("noNumber");

  // 1,500 is one and a half in Vienna, and a thousand times that in Boston. The console itself writes a point.
  const mayGroupThousands = /^[1-9]\d{0,2}$/.test(whole) && fraction.length === 3 && !exponent;
  if (mayGroupThousands && mark === ",") return refuse("ambiguous");

  const number = (sign === "-" ? sign : "") + (whole || "0") + (fraction && `.${fraction}`) + exponent.toLowerCase();
  const value = Number(number);
  if (!Number.isFinite(value)) return refuse("noNumber");
  if (range.whole && (mayGroupThousands || !Number.isSafeInteger(value))) return refuse("notWhole");
  if (value < (range.min ?? -Infinity)) return refuse("tooLow");
  return value > (range.max ?? Infinity) ? refuse("tooHigh") : { number: range.whole ? String(value) : number };
}
