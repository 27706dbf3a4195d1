// Random choices and texts for the contents and the requests of an app.
import { ZipfRanks } from './zipf-ranks.ts';

export type Random = () => number;

export function at<Item>(items: readonly Item[], position: number): Item {
  const item = items[position];
  if (item === undefined) throw new Error(`there is no item at ${position}`);
  return item;
}

export const oneOf = <Item>(items: readonly Item[], random: Random): Item =>
  at(items, Math.floor(random() * items.length));

/** Draws by Zipf's law. A prime spreads the popular items over the whole list. */
export function popularOf<Item>(items: readonly Item[], exponent: number): (random: Random) => Item {
  const ranks = new ZipfRanks(items.length, exponent);
  return (random) => at(items, (ranks.draw(random) * 7_919) % items.length);
}

const syllables = 'bal cor dun fex gim hop jat kel mur nov pis rag sot tev wuz'.split(' ');
export const words = syllables.flatMap((first) => syllables.map((second) => first + second));
export const textOf = (length: number, random: Random): string =>
  Array.from({ length }, () => oneOf(words, random)).join(' ');
