// Where a hospital's figure stands among those of all hospitals.

export interface Compared {
  figure: "median" | "abnormal_percent" | "punctual_percent";
  test?: string;
  name?: string;
  unit?: string;
  quartiles: number[];
  own?: number;
  /** "<=", ">=" or "?" where results such as <5 leave only a bound. */
  signs?: string[];
  own_sign?: string;
  patients?: number;
}

/** Returns Tukey's fences. Rounded quartiles often coincide, so their distance counts as at least one last digit. */
export function fencesOf({ figure, quartiles: [lower, median, upper] }: Compared): [number, number] {
  const digit = figure === "median" && median ? 10 ** (Math.floor(Math.log10(Math.abs(median))) - 2) : 1;
  const reach = 1.5 * Math.max(upper - lower, digit);
  return [lower - reach, upper + reach];
}

/** Says on which side a hospital certainly stands apart, if it does. */
export function standingOf(cell: Compared): "low" | "high" | undefined {
  const { figure, own, own_sign = "", signs = ["", "", ""], quartiles, patients } = cell;
  if (own === undefined) return undefined;

  // Among 15 patients, two abnormal results are 13%. As in a funnel plot, three standard errors are left to chance.
  if (figure === "abnormal_percent" && patients) {
    const usual = Math.min(99, Math.max(1, quartiles[1]));
    if (Math.abs(own - quartiles[1]) <= 3 * Math.sqrt((usual * (100 - usual)) / patients)) return undefined;
  }
  const [low, high] = fencesOf(cell);
  if (own > high && ["", ">="].includes(own_sign) && ["", "<="].includes(signs[2])) return "high";
  return own < low && ["", "<="].includes(own_sign) && ["", ">="].includes(signs[0]) ? "low" : undefined;
}
