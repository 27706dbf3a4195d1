import { keySpaces } from '#server/graph/declarations.ts';
import type { EntityDeclaration, PropertyDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { JsonValue, Properties } from '#server/graph/entity.ts';
import { checkEntityProperties } from '#server/graph/evaluation/validate-properties.ts';
import { jsonEqual } from '#server/graph/json.ts';
import { inStoredNames, propertyName, shownProperties, renamedParts, typeNamed } from '#server/graph/schema-names.ts';
import { isOwnAssociationName, shownValue, storedValue, type RenamedPart } from '#server/graph/schema-names.ts';
import { wasEdit } from '../advice/edits.ts';
import type { SchemaCopy } from './schema-copy.ts';
import type { SchemaFinding } from './schema-finding.ts';
import type { StoredEntity } from '#server/import-export/transfer/graph-pages.ts';

/** As `StoredGraph.defaultOf`, for one type. */
type DefaultOf = (property: PropertyDeclaration) => JsonValue | undefined;

/** Compares the entities of one type with its declaration. */
export class TypeComparison {
  readonly #declaration: EntityDeclaration;
  readonly #keyBefore: string | null | undefined;
  readonly #defaultBefore: DefaultOf;
  /** How many have no value for a property. */
  readonly #missing = new Map<PropertyDeclaration, number>();
  /** How many have a value of their own for a computed property. */
  readonly #written = new Map<string, number>();
  readonly #refused = new Map<string, { count: number; readonly reason: string }>();
  /** By unique property: the values so far, and how many of them occurred before. */
  readonly #keys: ReadonlyMap<string, { readonly seen: Set<string>; conflicts: number }>;
  readonly #leftovers: LeftoverProperties;

  constructor(declaration: EntityDeclaration, keyBefore: string | null | undefined, defaultBefore: DefaultOf) {
    this.#declaration = declaration;
    this.#defaultBefore = defaultBefore;
    this.#leftovers = new LeftoverProperties(declaration);
    this.#keyBefore = keyBefore;
    const { key } = declaration;
    const properties = keySpaces(declaration).map(({ property }) => property);
    // The values of a key that stays are unique already.
    const compared = properties.filter((property) => property !== key || this.#isKeyNew);
    this.#keys = new Map(compared.map((property) => [property, { seen: new Set<string>(), conflicts: 0 }]));
  }

  get #isKeyNew(): boolean {
    const { key } = this.#declaration;
    return key !== null && key !== this.#keyBefore;
  }

  add({ properties: stored }: Pick<StoredEntity, 'properties'>): void {
    const properties = inStoredNames(stored as Properties, this.#declaration.properties);
    this.#leftovers.add(properties);
    for (const property of this.#declaration.properties.values()) {
      const { name, computed } = property;
      const value = properties[name] ?? null;
      if (value !== null && computed !== undefined) this.#written.set(name, (this.#written.get(name) ?? 0) + 1);
      else if (value !== null) this.#check(name, value);
      else if (computed === undefined) this.#missing.set(property, (this.#missing.get(property) ?? 0) + 1);
    }
    for (const [property, found] of this.#keys) {
      const key = properties[property];
      if (typeof key !== 'string') continue;
      const spelling = key.normalize('NFC');
      if (found.seen.has(spelling)) found.conflicts += 1;
      found.seen.add(spelling);
    }
  }

  #check(name: string, value: JsonValue): void {
    const reason = refusalOf({ [name]: value }, this.#declaration);
    if (reason === null) return;
    const known = this.#refused.get(name);
    if (known === undefined) this.#refused.set(name, { count: 1, reason });
    else known.count += 1;
  }

  get #type(): string {
    return this.#declaration.renamed ?? this.#declaration.type;
  }

  #nameOf(property: string): string {
    return this.#declaration.properties.get(property)?.renamed ?? property;
  }

  #adviceOn(property: string): string {
    const isEnum = this.#declaration.properties.get(property)?.values !== undefined;
    const renamed = isEnum ? 'state @was at its new name if it was renamed, ' : '';
    return `${renamed}allow the value, or change it in these entities, which also works under the new schema`;
  }

  /** What becomes of a property for those that have no value for it. Null: nothing. */
  #withoutValue(property: PropertyDeclaration, count: number): Omit<SchemaFinding, 'subject'> | null {
    const { required, defaultValue } = property;
    if (required && defaultValue === undefined)
      return {
        code: 'VALUES_MISSING',
        message: `required, and ${count} stored without it: reading the field fails for them (SCHEMA_DIFFERS)`,
        advice: 'declare a value for them with @default, or make the property optional',
      };
    const before = this.#defaultBefore(property);
    if (before === undefined || jsonEqual(storedValue(property, before), defaultValue ?? null)) return null;
    const shown = (value: JsonValue): string => JSON.stringify(shownValue(property, value));
    return {
      code: 'DEFAULT_CHANGED',
      message: `${count} stored have no value of their own, and will read as ${shown(defaultValue ?? null)}${before === null ? '' : ` instead of ${shown(before)}`}`,
      advice: 'if they should not, restore the former default, write their value, and then change the default',
    };
  }

  findings(copy: SchemaCopy): readonly SchemaFinding[] {
    const { key } = this.#declaration;
    const type = this.#type;
    const findings: SchemaFinding[] = [];
    if (this.#isKeyNew && this.#keyBefore !== undefined)
      findings.push({
        code: 'KEY_CHANGED',
        subject: type,
        message: `the key changes from ${this.#nameOf(this.#keyBefore ?? 'none')} to ${this.#nameOf(key ?? 'none')}: the leader builds the new keys while the cluster serves`,
        advice: 'start every node with the new schema',
      });
    for (const [property, { conflicts }] of this.#keys) {
      const name = property === key ? 'key' : this.#nameOf(property);
      if (conflicts > 0)
        findings.push({
          code: 'KEY_CONFLICTS',
          subject: `${type}.${this.#nameOf(property)}`,
          message: `${conflicts} have the same ${name} as an older ${type}, which alone will be found by it`,
          advice: `change their ${name}, or delete them`,
        });
    }
    const forgotten = this.#leftovers.findings(copy);
    findings.push(...forgotten);
    for (const [property, count] of this.#missing) {
      const subject = `${type}.${propertyName(property)}`;
      const found = this.#withoutValue(property, count);
      // A renaming is only a guess. It would explain a new default, but a field that fails must be reported anyway.
      const isExplained = found?.code === 'DEFAULT_CHANGED' && forgotten.some((each) => each.subject === subject);
      if (found !== null && !isExplained) findings.push({ ...found, subject });
    }
    for (const [name, count] of this.#written)
      findings.push({
        code: 'VALUES_HIDDEN',
        subject: `${type}.${this.#nameOf(name)}`,
        message: `computed now, and ${count} stored have a value that a client has written: it is hidden and not deleted`,
        advice: 'to keep reading these values, give the computed property another name',
      });
    for (const [name, { count, reason }] of this.#refused)
      findings.push({
        code: 'VALUES_REFUSED',
        subject: `${type}.${this.#nameOf(name)}`,
        message: `${count} stored with a value that the schema does not allow: ${reason}`,
        advice: this.#adviceOn(name),
      });
    return findings;
  }
}

/** Why the schema does not allow these properties; null if it does. */
function refusalOf(properties: Properties, declaration: EntityDeclaration): string | null {
  try {
    const path = declaration.renamed ?? declaration.type;
    checkEntityProperties({ properties, declaration, create: false, path });
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Undeclared properties may have any names. Those beyond this number are not compared. */
const namesMax = 200;

interface Leftover {
  count: number;
  /** Declared properties that would accept all of its values. */
  readonly fits: Set<PropertyDeclaration>;
}

/**
 * Finds renamings without `@was`: nothing is stored under the name of a declared property, while entities have values for it under a name that
 * is not declared.
 */
class LeftoverProperties {
  readonly #declaration: EntityDeclaration;
  /** Declared properties of which no value was found. */
  readonly #unseen: Set<PropertyDeclaration>;
  readonly #leftovers = new Map<string, Leftover>();
  #entities = 0;

  constructor(declaration: EntityDeclaration) {
    this.#declaration = declaration;
    this.#unseen = new Set(
      [...declaration.properties.values()].filter(({ renamed, computed }) => !renamed && !computed),
    );
  }

  /** `properties`: as `inStoredNames` returns them. */
  add(properties: Properties): void {
    this.#entities += 1;
    const declared = this.#declaration.properties;
    for (const property of this.#unseen) if (Object.hasOwn(properties, property.name)) this.#unseen.delete(property);
    if (this.#unseen.size === 0) return;
    const shown = shownProperties(declared);
    for (const [name, value] of Object.entries(properties))
      if (!declared.has(name) && !shown.has(name)) this.#addLeftover(name, value);
  }

  #addLeftover(name: string, value: JsonValue): void {
    let leftover = this.#leftovers.get(name);
    if (leftover === undefined) {
      if (this.#leftovers.size === namesMax) return;
      this.#leftovers.set(name, (leftover = { count: 0, fits: new Set(this.#unseen) }));
    }
    leftover.count += 1;
    for (const property of leftover.fits)
      if (refusalOf({ [property.name]: value }, this.#declaration) !== null) leftover.fits.delete(property);
  }

  findings(copy: SchemaCopy): readonly SchemaFinding[] {
    const { type, renamed = type } = this.#declaration;
    return [...this.#unseen].flatMap((property): readonly SchemaFinding[] => {
      const found = [...this.#leftovers].filter(([, { fits }]) => fits.has(property));
      const mostUsed = found.toSorted(([, one], [, other]) => other.count - one.count)[0];
      if (mostUsed === undefined) return [];
      const [name, { count }] = mostUsed;
      const own = propertyName(property);
      const shows = ({ entities, associations }: Declarations): boolean =>
        [entities.get(type), ...associations.values().map(({ properties }) => properties)].some(
          (each) => each?.type === type && each.properties.get(name)?.renamed === own,
        );
      if (!copy.passes([wasEdit(copy.placeOf(`${renamed}.${own}`), name)], shows)) return [];
      return [
        {
          code: 'WAS_MISSING',
          subject: `${renamed}.${own}`,
          message: `nothing is stored as ${own}, but ${count} of the ${this.#entities} stored have ${name}, which the schema does not declare`,
          advice: `if ${name} was renamed, add @was(name: "${name}") to ${own}: otherwise the field does not show its values`,
        },
      ];
    });
  }
}

/** There is already data under the new name of a type or a key. It would be hidden, because only the former name is looked up. */
export function refusedRename(subject: string, what: string, was: string): SchemaFinding {
  return {
    code: 'RENAME_REFUSED',
    subject,
    message: `${what}: with @was(name: "${was}") only what is stored as ${was} is found, and the rest is hidden`,
    advice: 'use a name that nothing is stored under; if nothing is stored under the former one, leave @was out',
  };
}

/** `stored`: the association types that have stored associations. */
export function refusedAssociations(
  { associations }: Declarations,
  stored: readonly string[],
): readonly SchemaFinding[] {
  return stored.flatMap((name) => {
    const was = associations.has(name) ? undefined : typeNamed(associations, name)?.type;
    const isBoth = was !== undefined && stored.includes(was) && isOwnAssociationName({ associations }, name);
    return isBoth ? [refusedRename(name, `there are associations that are stored as ${name} already`, was)] : [];
  });
}

interface Count {
  readonly part: RenamedPart;
  /** How many entities have it under the former name, and under the new one. */
  former: number;
  present: number;
  /** Those that have both. */
  both: number;
}

/** Compares the renamed parts of one entity type with its entities, and finds data that contradicts the renaming. */
export class RenameComparison {
  readonly #declaration: EntityDeclaration;
  readonly #counts: readonly Count[];
  #entities = 0;

  constructor(declaration: EntityDeclaration) {
    this.#declaration = declaration;
    this.#counts = renamedParts(declaration).map((part) => ({ part, former: 0, present: 0, both: 0 }));
  }

  add(entities: readonly StoredEntity[]): void {
    this.#entities += entities.length;
    for (const count of this.#counts) {
      const { property, value, was } = count.part;
      if (property === null) count.former += entities.length;
      else if (value === null) {
        const having = (name: string): readonly StoredEntity[] =>
          entities.filter(({ properties }) => Object.hasOwn(properties, name));
        count.former += having(was).length;
        count.present += having(property).length;
        count.both += having(was).filter(({ properties }) => Object.hasOwn(properties, property)).length;
      } else {
        const stored = this.#storedNameOf(property);
        const have = (wanted: string): number =>
          entities.filter(({ properties }) => [properties[stored]].flat().includes(wanted)).length;
        count.former += have(was);
        count.present += have(value);
      }
    }
  }

  #storedNameOf(property: string): string {
    return this.#counts.find(({ part }) => part.property === property && part.value === null)?.part.was ?? property;
  }

  findings(): readonly SchemaFinding[] {
    const { type, renamed = type, key, unique = [] } = this.#declaration;
    return this.#counts.map(({ part, former, present, both }) => {
      const { property, value, was } = part;
      const subject = [renamed, property, value].filter((name) => name !== null).join('.');
      const isKey = value === null && (was === key || unique.includes(was));
      if (present > 0 && isKey)
        return refusedRename(subject, `${present} ${renamed} have it under this name already`, was);
      const newer = both === 0 ? '' : `; ${both} have both, of which the value under the new name is shown`;
      const others = present === 0 ? '' : `. ${present} have it under the new name, where it is found too${newer}`;
      return {
        code: 'RENAMED',
        subject,
        message: `it was ${was}, which ${former} of the ${this.#entities} stored have${others}`,
        advice:
          former === 0 && present === 0
            ? `see whether ${was} is right: it must be the first name that it had`
            : 'keep @was in the schema',
      };
    });
  }
}
