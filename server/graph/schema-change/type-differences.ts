/** The differences of a whole app, of its entity types, and of what is unique within these. */
import { combinedKey, listText, spaceName } from '../combinations.ts';
import { associationsFrom, keySpaces, typeOfSpace } from '../declarations.ts';
import type { Declarations, EntityDeclaration } from '../declarations.ts';
import { foldedEmail } from '../email.ts';
import { credentialsProperty, type Entity } from '../entity.ts';
import type { EntityType } from '../identifiers.ts';
import { jsonEqual } from '../json.ts';
import { propertyName, typeNamed, valueIn } from '../schema-names.ts';
import type { Change, Difference } from './differences.ts';
import { ofAnyEntity, ofProperties, type Probe } from './probes.ts';

/** Duplicates are found in memory, among this many of the newest entities. The leader logs any others. */
const keysReadMax = 500_000;
/** Among this many of the newest people, one shows that an app has had accounts. */
const peopleReadMax = 1_000;

export function appDifferences({ own, former, record: { ruleInputs } }: Change): readonly Difference[] {
  const differences: Difference[] = [];
  const people = (ruleInputs?.subject ?? own.rules?.subject)?.type;
  // For stored data of 0.9.0: its record does not tell, but the credentials of people do.
  const isUnknown = ruleInputs?.hasAccounts === undefined;
  if (own.hasAccounts !== true && people !== undefined && ruleInputs?.hasAccounts !== false) {
    const hasAccount = ({ properties }: Entity): boolean => Object.hasOwn(properties, credentialsProperty);
    differences.push({
      kind: 'accountsGone',
      subject: '@accounts',
      name: 'accounts',
      isNew: true,
      probe: isUnknown ? { type: people, finds: hasAccount, readMax: peopleReadMax } : null,
      fault:
        'the app has had accounts, and now has none. Nobody can sign in. Unless the nodes have other tokens, every client is an operator, who reads and changes everything',
      remedy: 'restore `extend schema @accounts`, or the flag, variable or option that has turned them on',
    });
  }
  if (hasFunctions(former) && !hasFunctions(own))
    differences.push({
      kind: 'functionsGone',
      subject: 'functions',
      name: 'functions',
      isNew: true,
      probe: null,
      fault: 'the app has had a file of functions, and none is found. Its triggers and jobs would no longer run',
      remedy:
        'put instaface.functions.ts back beside the schema, or name it with --functions. To remove all functions, leave an empty file',
    });
  return differences;
}

/** A file of functions adds the type of jobs to a schema. The app may have a `Job` of its own. */
function hasFunctions({ entities }: Declarations): boolean {
  const fields = ['function', 'schedule', 'times'];
  return entities
    .values()
    .some(({ type, properties }) => type.endsWith('Job') && fields.every((name) => properties.has(name)));
}

export function typeDifferences(change: Change): readonly Difference[] {
  const { own, record } = change;
  const removed = [...record.keys.keys()].filter((type) => typeOfSpace(type) === type && !own.entities.has(type));
  return [
    ...removed.toSorted().flatMap((type) => ofRemovedType(change, type)),
    ...[...own.entities.values()].flatMap((declared) => [...ofKeys(change, declared), ...ofEmails(own, declared)]),
  ];
}

function ofRemovedType(change: Change, type: EntityType): readonly Difference[] {
  const { own, former, named } = change;
  const common = { subject: type, name: type, probe: ofAnyEntity(type) };
  const was = typeNamed(own.entities, type)?.type;
  if (was !== undefined)
    return [{ ...common, ...takenName(type, was), isNew: named.entities.get(was)?.renamed !== type }];
  const removal: Difference = {
    ...common,
    kind: 'typeRemoved',
    isNew: former.entities.has(type),
    fault: 'the schema does not declare this type, so its entities are hidden and not deleted',
    remedy: `declare it again, or delete them after the restart with \`instaface purge ${type}\``,
  };
  const types = successorsOf(change, type);
  if (types.length === 0) return [removal];
  const fault = `the type ${type} is gone, and ${listText(types)} is new and looks like it. What is stored as ${type} would be hidden, and the new type would be empty`;
  const remedy = `if ${type} was renamed, state its former name with @was`;
  return [
    { ...removal, kind: 'wasMissing', fault, remedy, renaming: { name: type, formerType: type, types } },
    removal,
  ];
}

/** Data has been stored under a new name before `@was` states the former one. Only the former one is looked up. */
export function takenName(name: string, was: string): Pick<Difference, 'kind' | 'fault' | 'remedy'> {
  return {
    kind: 'newNameTaken',
    fault: `data is stored as ${name} already. With @was(name: "${was}") it is hidden, and only what is stored as ${was} is found`,
    remedy: 'use a name that nothing is stored under. If nothing is stored under the former one, leave @was out',
  };
}

/** The new types that have half of the properties of a removed one, or its shape under other names, or to which a field leads in its place. */
function successorsOf({ own, former }: Change, type: EntityType): readonly EntityType[] {
  const was = former.entities.get(type);
  if (was === undefined) return [];
  const fieldsOf = (schema: Declarations, { type: at, properties }: EntityDeclaration): ReadonlySet<string> =>
    new Set(
      was.properties.size > 0
        ? properties.values().map(propertyName)
        : associationsFrom(schema, at).flatMap(({ field }) => field ?? []),
    );
  const leadingTo = ({ associations }: Declarations, target: EntityType): ReadonlySet<string> =>
    new Set(
      [...associations.values()].flatMap(({ field, fromType, toType }) =>
        field !== undefined && toType === target ? `${fromType}.${field}` : [],
      ),
    );
  const shapeOf = (schema: Declarations, { type: at, properties }: EntityDeclaration): readonly string[] => [
    ...properties.values().map(({ kind, list }) => (list ? `[${kind}]` : kind)),
    ...associationsFrom(schema, at).flatMap(({ field, toType }) => (field === undefined ? [] : toType)),
  ];
  const [fields, shape] = [fieldsOf(former, was), shapeOf(former, was).toSorted()];
  return [...own.entities.values()]
    .filter((each) => !former.entities.has(each.type))
    .filter(
      (each) =>
        2 * fields.intersection(fieldsOf(own, each)).size >= Math.max(1, fields.size) ||
        (shape.length > 1 && jsonEqual(shape, shapeOf(own, each).toSorted())) ||
        !leadingTo(former, type).isDisjointFrom(leadingTo(own, each.type)),
    )
    .map((each) => each.renamed ?? each.type);
}

function ofKeys({ own, former, named }: Change, declared: EntityDeclaration): readonly Difference[] {
  const { type, renamed: typeName = type, key, properties, combinations = [] } = declared;
  const was = former.entities.get(type);
  const remedy = 'change or delete the duplicates first';
  const ofValues = keySpaces(declared).flatMap(({ property: name }): readonly Difference[] => {
    const property = properties.get(name);
    if (property === undefined) return [];
    const [shown, before] = [propertyName(property), named.entities.get(type)?.properties.get(name)];
    const subject = `${typeName}.${shown}`;
    const valueOf = (entity: Entity) => valueIn(property, entity.properties) ?? property.defaultValue;
    const shared: Difference = {
      kind: 'keyShared',
      subject,
      name: `${type}.${name} as unique`,
      isNew: was === undefined || keySpaces(was).every((each) => each.property !== name),
      probe: ofDuplicates(type, [], (entity) => textOf(valueOf(entity))?.normalize('NFC') ?? null),
      fault: (example) =>
        `it is unique, but several have the same ${shown}, such as ${JSON.stringify(valueOf(example))}. Only the oldest is found by it`,
      remedy,
    };
    if (property.renamed === undefined) return [shared];
    const probe = ofProperties({ type, association: null }, (all) => Object.hasOwn(all, shown));
    const isNew = before?.renamed !== shown;
    return [shared, { ...takenName(shown, name), subject, name: `${type}.${shown}`, isNew, probe }];
  });
  const ofCombinations = combinations.map((combination): Difference => {
    const { space, associations, fields } = combination;
    return {
      kind: 'keyShared',
      subject: spaceName(own, space),
      name: `${spaceName(own, space)} as unique`,
      isNew: was?.combinations?.some((each) => each.space === space) !== true,
      probe: ofDuplicates(type, associations, (entity, ends) =>
        combinedKey(combination, declared, { ...entity, ends }),
      ),
      fault: `it is unique, but several have the same ${listText(fields)}. Only the oldest is found by these`,
      remedy,
    };
  });
  if (was === undefined || key === null || key === was.key) return [...ofValues, ...ofCombinations];
  const fault = `the key changes from ${was.key ?? 'none'} to ${key}, and the leader builds the new keys while the cluster serves`;
  const common = { subject: typeName, name: `${type} by its key`, isNew: true, probe: ofAnyEntity(type) };
  const changed = { ...common, kind: 'keyChanged', fault, remedy: 'start every node with the new schema' } as const;
  return [changed, ...ofValues, ...ofCombinations];
}

function ofEmails({ rules }: Declarations, { type, renamed = type, properties }: EntityDeclaration): Difference[] {
  const property = rules?.subject?.isEmail && rules.subject.type === type && properties.get(rules.subject.property);
  if (!property) return [];
  const subject = `${renamed}.${propertyName(property)}`;
  const addressOf = (entity: Entity): string => foldedEmail(textOf(valueIn(property, entity.properties)) ?? '');
  return [
    {
      kind: 'emailShared',
      subject,
      name: `${subject} as an address`,
      isNew: true,
      probe: ofDuplicates(type, [], (entity) => addressOf(entity) || null),
      fault: (example) => `several people have one email address in different spellings, such as ${addressOf(example)}`,
      remedy:
        'they stay, and those with a password sign in with it. Mailed links reach only one of them, so delete the others or change their address',
    },
  ];
}

function textOf(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

/** Finds the entities that have the key of a newer one. `ends`: where each of the associations leads. */
function ofDuplicates(
  type: EntityType,
  heads: readonly string[],
  keyOf: (entity: Entity, ends: readonly (Entity['id'] | null)[]) => string | null,
): Probe {
  const seen = new Set<string>();
  return {
    type,
    heads,
    readMax: keysReadMax,
    finds(entity, lists) {
      const key = keyOf(
        entity,
        lists.map(([edge]) => edge?.to ?? null),
      );
      return key !== null && seen.size === seen.add(key).size;
    },
  };
}
