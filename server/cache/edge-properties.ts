import type { Association, Properties } from '#server/graph/entity.ts';
import { propertiesBytes, textBytes } from '#server/graph/heap-bytes.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { noProperties, propertiesJson, unparsedProperties } from '#server/graph/payload/large-properties.ts';

/** The tag of an edge whose properties are among the `OwnProperties` of its list. */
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

  tagOf(edge: Pick<Association, 'type' | 'properties'>): number {
    const text = propertiesJson(edge);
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

/** Large properties are held as JSON. */
type HeldProperties = Properties | string;

/** The other properties of the edges of one list. Their size is kept, because it is asked for with every change of the list. */
export class OwnProperties {
  readonly #ofEdges = new Map<EntityId, HeldProperties>();
  bytes = 0;

  get(to: EntityId): HeldProperties | undefined {
    return this.#ofEdges.get(to);
  }

  set(edge: Pick<Association, 'to' | 'properties'>): void {
    const [to, properties] = [edge.to, unparsedProperties(edge) ?? edge.properties];
    this.delete(to);
    this.#ofEdges.set(to, properties);
    this.bytes += bytesOf(properties);
  }

  delete(to: EntityId): void {
    const properties = this.#ofEdges.get(to);
    if (properties === undefined) return;
    this.#ofEdges.delete(to);
    this.bytes -= bytesOf(properties);
  }
}

/** The properties, and their entry in the Map. */
function bytesOf(properties: HeldProperties): number {
  return 40 + (typeof properties === 'string' ? textBytes(properties) : propertiesBytes(properties));
}
