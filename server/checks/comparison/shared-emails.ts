import type { EntityDeclaration } from '#server/graph/declarations.ts';
import { foldedEmail } from '#server/graph/email.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { inStoredNames } from '#server/graph/schema-names.ts';
import type { StoredEntity } from '#server/import-export/transfer/graph-pages.ts';
import { listedEntitiesMax, type SchemaFinding } from './schema-finding.ts';

/** How many addresses the message lists. */
const shownMax = 10;

type Person = Readonly<Record<'id' | 'name', string>>;

/** Finds the stored people whose names are one email address in several spellings. */
export class SharedEmails {
  readonly #declaration: EntityDeclaration;
  readonly #property: string;
  /** By the folded address. */
  readonly #people = new Map<string, readonly Person[]>();

  constructor(declaration: EntityDeclaration, { property }: SubjectProperty) {
    this.#declaration = declaration;
    this.#property = property;
  }

  add(entities: readonly StoredEntity[]): void {
    for (const { id, properties } of entities) {
      const name = inStoredNames(properties as Properties, this.#declaration.properties)[this.#property];
      if (typeof name !== 'string') continue;
      const others = this.#people.get(foldedEmail(name)) ?? [];
      // Equal names are the conflict of any unique property.
      if (others.every((other) => other.name !== name)) this.#people.set(foldedEmail(name), [{ id, name }, ...others]);
    }
  }

  findings(): readonly SchemaFinding[] {
    const shared = [...this.#people.values()].filter((people) => people.length > 1);
    if (shared.length === 0) return [];
    const { properties, type, renamed = type } = this.#declaration;
    const shown = shared
      .slice(0, shownMax)
      .map((people) => people.map(({ id, name }) => `${name} (${id})`).join(' and '));
    const more = shared.length > shownMax ? `; and ${shared.length - shownMax} more (--json lists them)` : '';
    return [
      {
        code: 'EMAIL_SHARED',
        subject: `${renamed}.${properties.get(this.#property)?.renamed ?? this.#property}`,
        message: `several people have one email address in different spellings: ${shown.join('; ')}${more}`,
        advice:
          'they stay, and those with a password sign in with it. Mailed links reach only one of them, so delete the others or change their address',
        entities: shared.flatMap((people) => people.map(({ id }) => id)).slice(0, listedEntitiesMax),
      },
    ];
  }
}
