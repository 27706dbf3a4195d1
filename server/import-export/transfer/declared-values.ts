/** Finds the values that an enum or a `@constraint` refuses, before anything is sent. It runs the check of the nodes on what they declare. */
import type { DeclaredAssociation } from '#schema/generated/server.ts';
import { GraphError } from '#server/graph/errors.ts';
import { checkDeclaredValue } from '#server/graph/evaluation/validate-properties.ts';
import type { PropertyValue } from '#server/import-export/formats/cell-values.ts';
import type { DeclaredType } from '#server/import-export/seed/declared-entities.ts';

/** By the names of the properties. Each throws GraphError. A property that takes any value of its kind has none. */
export type ValueChecks = ReadonlyMap<string, (value: PropertyValue) => void>;

export function checksOf(owner: DeclaredType | DeclaredAssociation): ValueChecks {
  const checks = new Map<string, (value: PropertyValue) => void>();
  // The nodes do not tell the former values of an association's enums. So only they can check these.
  const properties = owner.properties.filter(({ values }) => values === null || 'renamed' in owner);
  const renamed = 'renamed' in owner ? owner.renamed : [];
  for (const { name, type, values, isList, min, max, minLength, maxLength, maxItems } of properties) {
    const bounds = Object.entries({ min, max, minLength, maxLength, maxItems }).flatMap(([bound, value]) =>
      value === null ? [] : [[bound, value] as const],
    );
    if (values === null && bounds.length === 0 && type !== 'Int') continue;
    const declaration = {
      name,
      // The reader of the file has checked the kind, but knows only one kind of numbers.
      kind: type === 'Int' ? type : 'JSON',
      list: isList,
      required: false,
      defaultValue: undefined,
      constraint: Object.fromEntries(bounds),
      ...(values !== null && { values }),
    };
    // The nodes also take the former names of an enum's values.
    const former = renamed.filter(({ property, value }) => property === name && value !== null);
    checks.set(name, (value) => {
      if (!former.some(({ was }) => [value].flat().includes(was))) checkDeclaredValue(declaration, value, name);
    });
  }
  return checks;
}

/** The first of these values that the nodes would refuse. Null if there is none. */
export function refusedValue(
  checks: ValueChecks,
  values: Iterable<readonly [string, PropertyValue | null]>,
): { readonly property: string; readonly cause: string } | null {
  for (const [property, value] of values) {
    try {
      if (value !== null) checks.get(property)?.(value);
    } catch (error) {
      if (!(error instanceof GraphError)) throw error;
      return { property, cause: error.message };
    }
  }
  return null;
}
