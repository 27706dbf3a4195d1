import type { Client } from '#server/client/client.ts';
import { lookUp, orTidied } from './look-up.ts';
import { markOfValues, type RowMarks } from './row-marks.ts';
import type { EntityRecord } from '../import-records.ts';
import type { NamedKind } from '../declared-types.ts';
import { DiskMap } from '../disk-map.ts';

/** What a file calls an entity. */
export interface Name {
  readonly kind: NamedKind;
  readonly name: string;
}

/** Finds entities by their names in a file. The cluster knows keys. For types without one, the names are noted on disk. */
export class EntityNames {
  readonly #keyless = new DiskMap('');
  readonly marks: RowMarks | undefined;

  constructor(marks: RowMarks | undefined) {
    this.marks = marks;
  }

  /** For each name, the id of its entity, or null. */
  async lookUp(
    client: Client,
    names: readonly Name[],
    options = { isLatest: false },
  ): Promise<readonly (string | null)[]> {
    const keyed = names.filter(({ kind }) => !kind.isKeyless);
    const values = keyed.map((each) => uniqueValueOf(each, newKeyOf(each)));
    const found = (
      await orTidied(client, { values, ids: await lookUpKeys(client, keyed, options) }, this.marks)
    ).values();
    return names.map((each) => (each.kind.isKeyless ? this.noted(each) : (found.next().value ?? null)));
  }

  /** The mark of the entity that a row creates. Null if this import uses no marks. */
  markOf(row: Name & Pick<EntityRecord, 'properties' | 'endNames'>): string | null {
    if (this.marks === undefined) return null;
    if (!row.kind.isKeyless) return this.marks.ofKey(newKeyOf(row));
    return markOfValues(this.marks, Object.entries(row.properties ?? {}), Object.keys(row.endNames ?? {}));
  }

  /** Whether its entity was made from the same row. Writing that again would undo what a trigger has made of it. */
  isUnchanged({ kind, name }: Name): boolean {
    return kind.isKeyless === true && this.#keyless.get(` unchanged ${name}`) !== null;
  }

  noteUnchanged(name: string): void {
    this.#keyless.set(` unchanged ${name}`, '');
  }

  noted({ kind, name }: Name): string | null {
    const id = this.#keyless.get(`${kind.type} ${keyWithoutSpaces(name)}`);
    return id === '' ? null : id;
  }

  /** `id` null: the name stands for a new entity. */
  note({ kind, name }: Name, id: string | null): void {
    if (kind.isKeyless) this.#keyless.set(`${kind.type} ${keyWithoutSpaces(name)}`, id ?? '');
  }

  [Symbol.dispose](): void {
    this.#keyless.close();
  }
}

/** The name as a key without spaces. In one file, `Ada Lovelace` and `Ada.Lovelace` are names of the same entity. */
export function keyWithoutSpaces(name: string): string {
  return /\s/.test(name) ? name.replaceAll(/\s+/g, '.') : name;
}

/** The handle of a user cannot have spaces. */
export function newKeyOf({ kind, name }: Name): string {
  return kind.type === 'User' ? keyWithoutSpaces(name) : name.trim().replaceAll(/\s+/g, ' ');
}

/** Finds the entities with these names. Earlier releases imported every key with dots in place of its spaces, so that form is tried too. */
async function lookUpKeys(client: Client, names: readonly Name[], options: { readonly isLatest: boolean }) {
  const by = (key: (each: Name) => string) => {
    const values = names.map((each) => uniqueValueOf(each, key(each)));
    return lookUp(client, values, options);
  };
  const found = await by(newKeyOf);
  if (names.every((each, nth) => found[nth] !== null || newKeyOf(each) === keyWithoutSpaces(each.name))) return found;
  return (await by(({ name }) => keyWithoutSpaces(name))).map((dotted, nth) => found[nth] ?? dotted);
}

function uniqueValueOf({ kind: { type, singular, key: property } }: Name, value: string) {
  return { type, singular, property, value };
}
