/** Finds the values that an enum or a `@constraint` refuses, before anything is sent. It runs the check of the nodes on what they declare. */
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import { checkDeclaredValue } from '#server/graph/evaluation/validate-properties.ts';
import type { PropertyValue } from '#server/import-export/formats/cell-values.ts';
import type { DeclaredType } from '#server/import-export/seed/declared-entities.ts';

type Declared = DeclaredType['properties'][number];

interface Check {
  readonly declaration: PropertyDeclaration;
  /** The former names of an enum's values, which the nodes take too. */
  readonly formerValues: readonly unknown[];
}

/** By the names of the properties. Those that take any value of their kind are not among them. */
export type ValueChecks = ReadonlyMap<string, Check>;

export function checksOfEntities({ properties, renamed }: DeclaredType): ValueChecks {
  return checksOf(properties, (name) =>
    renamed.filter(({ property, value }) => property === name && value !== null).map(({ was }) => was),
  );
}

/** The nodes do not tell the former values of an association's enums. So only they can check these. */
export function checksOfAssociations(properties: readonly Declared[]): ValueChecks {
  return checksOf(
    properties.filter(({ values }) => values === null),
    () => [],
  );
}

function checksOf(properties: readonly Declared[], formerValuesOf: (name: string) => readonly string[]): ValueChecks {
  const checks = new Map<string, Check>();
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
    checks.set(name, { declaration, formerValues: formerValuesOf(name) });
  }
  return checks;
}

/** The first of these values that the nodes would refuse. Null if there is none. */
export function refusedValue(
  checks: ValueChecks,
  values: Iterable<readonly [string, PropertyValue | null]>,
): { readonly property: string; readonly cause: string } | null {
  for (const [property, value] of values) {
    const check = checks.get(property);
    if (check === undefined || value === null) continue;
    if (check.formerValues.some((former) => (Array.isArray(value) ? value.includes(former) : value === former)))
      continue;
    try {
      checkDeclaredValue(check.declaration, value, property);
    } catch (error) {
      if (!(error instanceof GraphError)) throw error;
      return { property, cause: error.message };
    }
  }
  return null;
}
