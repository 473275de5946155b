// The server words its messages for those who use the command line or the API. A form has no flags and no routes.

/** A flag, a command, a route, a parameter, or an HTTP method. */
const FOR_PROGRAMS = /(^|[\s(])--[a-z]|\bassay [a-z]|\/v1\/|\b[a-z_]+=|\b(GET|PUT|POST|PATCH) |\bcurl\b/;

/** What a user has typed stands in quotes, and may look like anything. */
const isForPrograms = (clause: string) => FOR_PROGRAMS.test(clause.replace(/"[^"]*"/g, '""'));

const withoutAsides = (text: string) => text.replace(/ \([^()]*\)/g, (aside) => (isForPrograms(aside) ? "" : aside));

const inCharacters = (text: string) =>
  text
    .replace(/ at byte \d+/g, "")
    .replace(/\b(may have|can have|at most|1 to|longer than) (\d{1,5}) bytes/g, "$1 $2 characters");

/** Keeps the advice that a user of the console can follow: "map it, or run assay measure map" becomes "map it". */
export function plainAdvice(advice: string): string {
  const kept = withoutAsides(advice)
    .split("; ")
    .flatMap((clause) => {
      const [first, ...others] = clause.split(", or ");
      return isForPrograms(first) ? [] : [first, ...others.filter((other) => !isForPrograms(other))].join(", or ");
    });
  return inCharacters(kept.join("; "));
}

/** Keeps what a message has found, and its plain advice: "a is odd; declare skip=0" becomes "a is odd". */
export function plainMessage(message: string): string {
  const plainLine = (line: string) => {
    const [finding, ...advice] = withoutAsides(line).split("; ");
    const found = finding.replace(/^([a-z_]+)=/, (_, name) => `${name.replaceAll("_", " ")} `);
    return [inCharacters(found), plainAdvice(advice.join("; "))].filter(Boolean).join("; ");
  };
  return message.split("\n").map(plainLine).join("\n");
}
