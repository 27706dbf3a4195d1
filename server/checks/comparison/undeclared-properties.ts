import type { EntityDeclaration } from '#server/graph/declarations.ts';
import { declaresProperty } from '#server/graph/schema-names.ts';
import type { StoredEntity } from '#server/import-export/transfer/graph-pages.ts';
import type { SchemaFinding } from './schema-finding.ts';

/** Undeclared properties may have any names. This many are listed for a type. */
const namesMax = 20;

/** Counts the values that a strict schema hides, since it does not declare their properties. */
export class UndeclaredProperties {
  /** By the type's name in the schema, and then by the property. */
  readonly #counts = new Map<string, Map<string, number>>();
  /** The types that have more names than are listed. */
  readonly #cut = new Set<string>();

  add(
    type: string,
    declared: EntityDeclaration['properties'] | undefined,
    stored: readonly Pick<StoredEntity, 'properties'>[],
  ): void {
    const counts = this.#counts.get(type) ?? new Map<string, number>();
    this.#counts.set(type, counts);
    for (const name of stored.flatMap(({ properties }) => Object.keys(properties))) {
      if (declaresProperty(declared, name)) continue;
      if (counts.has(name) || counts.size < namesMax) counts.set(name, (counts.get(name) ?? 0) + 1);
      else this.#cut.add(type);
    }
  }

  findings(): readonly SchemaFinding[] {
    const named = [...this.#counts].flatMap(([type, counts]) =>
      [...counts].map(([name, count]): SchemaFinding => ({
        code: 'VALUES_HIDDEN',
        subject: `${type}.${name}`,
        message: `the schema is strict and does not declare it: only operators read the ${count} stored values`,
        advice: `to show them, declare it with the rule that it should have; to delete them, run \`instaface purge ${type}.${name}\` after the restart`,
      })),
    );
    const others = [...this.#cut].map((subject): SchemaFinding => ({
      code: 'VALUES_HIDDEN',
      subject,
      message: `it has more than these ${namesMax} undeclared properties: only operators read the others too`,
      advice: 'an export shows all of them',
    }));
    return [...named, ...others];
  }
}
