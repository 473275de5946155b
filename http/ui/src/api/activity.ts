// Pages refresh and poll by themselves. If that counted as activity, an unattended screen would stay signed in.

let acted = true; // opening the page is an action

for (const type of ["click", "input", "keydown", "wheel", "popstate"]) {
  addEventListener(type, () => (acted = true), { capture: true, passive: true });
}

/** Marks a request as automatic, unless it is the first since the user did something. */
export function activityHeader(): Record<string, string> {
  const automatic = !acted;
  acted = false;
  return automatic ? { "Assay-Automatic": "1" } : {};
}
