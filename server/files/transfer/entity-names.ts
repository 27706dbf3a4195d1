import type { Client } from '#server/client/client.ts';
import { lookUp } from '#server/files/seed/look-up.ts';
import type { NamedKind } from './declared-types.ts';
import { DiskMap } from './disk-map.ts';

/** What a file calls an entity. */
export interface Name {
  readonly kind: NamedKind;
  readonly name: string;
}

/** Finds entities by their names in a file. The cluster knows keys. For types without one, the names are noted on disk. */
export class EntityNames {
  readonly #keyless = new DiskMap('');

  /** For each name, the id of its entity, or null. */
  async lookUp(
    client: Client,
    names: readonly Name[],
    options = { isLatest: false },
  ): Promise<readonly (string | null)[]> {
    const keyed = names.filter(({ kind }) => !kind.isKeyless);
    const found = (await lookUpKeys(client, keyed, options)).values();
    return names.map((each) => (each.kind.isKeyless ? this.noted(each) : (found.next().value?.id ?? null)));
  }

  noted({ kind, name }: Name): string | null {
    const id = this.#keyless.get(`${kind.type} ${keyWithoutSpaces(name)}`);
    return id === '' ? null : id;
  }

  /** `id` null: the name stands for a new entity. */
  note({ kind, name }: Name, id: string | null): void {
    if (kind.isKeyless) this.#keyless.set(`${kind.type} ${keyWithoutSpaces(name)}`, id ?? '');
  }

  close(): void {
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
    const values = names.map((each) => ({ singular: each.kind.singular, property: each.kind.key, value: key(each) }));
    return lookUp(client, values, options);
  };
  const found = await by(newKeyOf);
  if (names.every((each, nth) => found[nth] !== null || newKeyOf(each) === keyWithoutSpaces(each.name))) return found;
  return (await by(({ name }) => keyWithoutSpaces(name))).map((dotted, nth) => found[nth] ?? dotted);
}
