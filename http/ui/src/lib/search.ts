// How every picker and list searches.

/** Drops case and accents, so that "zurich" finds "Zürich". */
const fold = (text: string) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

/** Returns a test for the texts that hold every typed word, in any order. */
export function matcher(typed: string): (text: string) => boolean {
  const words = fold(typed).split(/\s+/);
  return (text) => {
    const folded = fold(text);
    return words.every((word) => folded.includes(word));
  };
}

export type Option = [value: string, label: string];

/** An exact match comes first: the test K must not be lost among all the names that have a k. */
export function findOptions(options: Option[], typed: string): Option[] {
  const sought = fold(typed.trim());
  if (!sought) return options;

  const matches = matcher(sought);
  const rank = (option: Option) => {
    if (option.includes(typed)) return 0;
    const texts = option.map(fold);
    return texts.includes(sought) ? 1 : texts[1].startsWith(sought) ? 2 : 3;
  };
  const ranked: Option[][] = [[], [], [], []];
  for (const option of options) if (matches(option.join(" "))) ranked[rank(option)].push(option);
  return ranked.flat();
}
