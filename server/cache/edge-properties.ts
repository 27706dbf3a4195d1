import type { Association, Properties } from '#server/graph/entity.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import { eagerCharactersMax, noProperties } from '#server/graph/payload/large-properties.ts';
import { ParsedTexts } from './parsed-texts.ts';

/** The tag of an edge that has properties of its own. */
export const notShared = 1;
/** So a type whose edges all differ leaves tags for other types. */
const sharedPerTypeMax = 64;
const sharedLengthMax = 100;

/** Many edges have equal properties, such as the value of a vote or the role of a member. These are held once, and found by a number, their tag. */
export class SharedProperties {
  readonly #tagsMax: number;
  readonly #byTag: (Properties | undefined)[] = [noProperties, undefined];
  /** By the type and the JSON. The first ones that occur stay for good. */
  readonly #tags = new Map<AssociationType, Map<string, number>>();

  constructor(tagsMax: number) {
    this.#tagsMax = tagsMax;
  }

  /** Undefined for `notShared`. */
  get(tag: number): Properties | undefined {
    return this.#byTag[tag];
  }

  /** `text`: the JSON of its properties. */
  tagOf(edge: Pick<Association, 'type' | 'properties'>, text: string): number {
    if (text === '{}') return 0;
    if (text.length > sharedLengthMax) return notShared;
    const tags = this.#tags.get(edge.type) ?? new Map<string, number>();
    const known = tags.get(text);
    if (known !== undefined) return known;
    if (tags.size === sharedPerTypeMax || this.#byTag.length === this.#tagsMax) return notShared;
    this.#tags.set(edge.type, tags.set(text, this.#byTag.length));
    return this.#byTag.push(edge.properties) - 1;
  }
}

/** The other properties of edges, as JSON. Large ones are returned as that, since they are parsed only when they are read. */
export function ownProperties(): ParsedTexts<Properties | string> {
  return new ParsedTexts((json) => (json.length > eagerCharactersMax ? json : (JSON.parse(json) as Properties)));
}
