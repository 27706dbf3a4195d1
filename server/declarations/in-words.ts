/** A list as in a sentence: `a, b and c`. `Intl.ListFormat` would add tens of milliseconds to each start, to load its data. */
export function inWords(items: Iterable<string>): string {
  const all = [...items];
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}
