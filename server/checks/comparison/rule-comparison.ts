/** Finds the stored values whose rule has left the schema with its field, or is newer than they are. */
import type { Declarations, EntityDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Properties } from '#server/graph/entity.ts';
import { formerGuards, guardsOf, type Guard } from '#server/graph/former-rules.ts';
import { jsonEqual } from '#server/graph/json.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { SchemaRecord } from '#server/graph/schema-change/losses.ts';
import { associationTypeName, entityTypeName, propertyName, valueIn } from '#server/graph/schema-names.ts';
import type { StoredEntity } from '#server/import-export/transfer/graph-pages.ts';
import type { SchemaFinding } from './schema-finding.ts';

/** How many entities a finding lists. */
const idsMax = 1_000;

/** A guard that the schema changes, and the entities that have a value for it. */
interface Change {
  readonly kind: 'undeclared' | 'removed' | 'added';
  readonly guard: Guard;
  readonly ids: string[];
  count: number;
}

const unknownRules: SchemaFinding = {
  code: 'RIGHTS_UNKNOWN',
  subject: 'schema',
  message: 'the former rules are not recorded, since an earlier release has run them: nothing tells who gains a right',
  advice: 'upgrade with the former schema first, and change it afterwards',
};

export class RuleComparison {
  readonly #declarations: Declarations;
  readonly #isUnknown: boolean;
  readonly #changes: readonly Change[];

  constructor(declarations: Declarations, record: SchemaRecord) {
    const { guards: recorded, ruleInputs } = record;
    const isRecorded = ruleInputs?.rules !== undefined;
    this.#isUnknown =
      !isRecorded && ruleInputs?.running.includes(declarations.digest) === false && rightsOf(declarations).hidesByApp;
    this.#declarations = declarations;
    const [own, former] = [guardsOf(declarations), formerGuards(recorded, declarations)];
    const changes = (kind: Change['kind'], right: Guard['right'], guards: readonly Guard[]): readonly Change[] =>
      guards.filter((guard) => guard.right === right).map((guard) => ({ kind, guard, ids: [], count: 0 }));
    // A strict schema hides all undeclared properties, which `UndeclaredProperties` reports.
    const hidden = former.filter(({ kind }) => kind !== 'property' || declarations.rules?.isStrict !== true);
    this.#changes = [
      ...changes('undeclared', 'read', hidden),
      ...changes('removed', 'read', isRecorded ? [] : without(recorded, [...own, ...former])),
      ...changes('added', 'write', without(own, recorded)),
    ];
  }

  add({ type, properties: declared }: EntityDeclaration, entities: readonly StoredEntity[]): void {
    for (const change of this.#changes) {
      const { kind, guard } = change;
      if (guard.kind === 'association' || guard.type !== type) continue;
      const found = entities.filter(({ properties }) =>
        kind === 'added'
          ? isSet(declared.get(guard.name), properties as Properties)
          : guard.kind === 'entity' || Object.hasOwn(properties, guard.name),
      );
      change.count += found.length;
      change.ids.push(...found.slice(0, idsMax - change.ids.length).map(({ id }) => id));
    }
  }

  /** `associationTypes`: those that have stored associations. */
  findings(associationTypes: readonly string[]): readonly SchemaFinding[] {
    const { associations } = this.#declarations;
    const isStored = ({ kind, type }: Guard): boolean =>
      kind === 'association' && associationTypes.includes(type) && associations.get(type)?.field !== undefined;
    const findings = this.#changes
      .filter(({ guard, count }) => count > 0 || isStored(guard))
      .map((change) => ({ ...findingOf(change), subject: this.#nameOf(change.guard) }));
    return this.#isUnknown ? [unknownRules, ...findings] : findings;
  }

  #nameOf({ kind, type, name }: Guard): string {
    if (kind === 'association') return associationTypeName(this.#declarations, type);
    const entity = entityTypeName(this.#declarations, type);
    const property = this.#declarations.entities.get(type)?.properties.get(name);
    return kind === 'entity' ? entity : `${entity}.${property ? propertyName(property) : name}`;
  }
}

/** The rule of an association may move to its other end. */
function without(guards: readonly Guard[], others: readonly Guard[]): readonly Guard[] {
  const guardKey = ({ kind, type, name, right }: Guard) => [kind, type, kind === 'property' && name, right].join(' ');
  const keys = new Set(others.map(guardKey));
  return guards.filter((guard) => !keys.has(guardKey(guard)));
}

/** Whether somebody has given the property another value than its default. */
function isSet(property: PropertyDeclaration | undefined, properties: Properties): boolean {
  if (property === undefined || property.computed !== undefined) return false;
  const value = valueIn(property, properties);
  return value !== undefined && !jsonEqual(value, property.defaultValue ?? null);
}

function findingOf({ kind, guard, ids, count }: Change): Omit<SchemaFinding, 'subject'> {
  const stored = { entity: `${count} stored`, property: `${count} stored values`, association: 'stored associations' };
  switch (kind) {
    case 'undeclared':
      return {
        code: 'VALUES_HIDDEN',
        message: `the field with the rule for reading is not declared: only operators read the ${stored[guard.kind]}`,
        advice: 'to show them again, declare the field with the rule that it should have',
      };
    case 'removed':
      return {
        code: 'RULE_REMOVED',
        message: `its rule for reading is gone: the ${stored[guard.kind]} become readable for others`,
        advice: 'if they should not, state @access(read: […]) again',
      };
    case 'added':
      return {
        code: 'VALUES_UNCHECKED',
        message: `${count} stored have a value already, which people may have set before it had a rule for writing`,
        advice: 'check these values after the restart (--json lists the entities)',
        entities: ids,
      };
  }
}
