/**
 * Finds the stored entities of which a field would fail under a new schema, whether or not a rule reads it. The former
 * declarations tell which fields are suspect. For example, `name: String` becomes `name: String!`. That is a loss if
 * any person has no name.
 */
import { isOneOf, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations, PropertyDeclaration } from '../declarations.ts';
import type { JsonValue, Properties } from '../entity.ts';
import type { EntityType } from '../identifiers.ts';
import { isTextReference } from '../long-texts.ts';
import { isReadable } from '../readable-values.ts';
import { entityTypeName, propertyName, shownProperties, storedValue, valueIn } from '../schema-names.ts';
import type { Loss, SchemaRecord, StoredData } from './losses.ts';
import { formerDeclarations } from './recorded-rules.ts';
import { dataName } from './rule-inputs.ts';
import { SharedSearch, searchedMax, type Search } from './shared-search.ts';

/** Refuses the schema. */
export interface UnreadableFinding {
  readonly code: 'ENTITIES_UNREADABLE';
  /** The field, such as `Person.name`. */
  readonly subject: string;
  readonly message: string;
  readonly advice: string;
  /** Their ids, newest first, and at most `searchedMax`. */
  readonly entities: readonly string[];
}

interface Change {
  readonly own: Declarations;
  /** Null for stored data of 0.8.0 and earlier. Every field is suspect then. */
  readonly former: Declarations | null;
  readonly record: SchemaRecord;
  readonly isReadWhole: boolean;
}

/** The entities of a type, or with an association type their associations. */
type Owner = Pick<Search, 'type' | 'association'>;

interface Suspect {
  /** What `@abandon` must state. It is the name of the `Loss`, if a rule reads the field. */
  readonly name: string;
  /** Whether a `Loss` with another name is the same change. */
  readonly isPartOf: (name: string) => boolean;
  readonly field: string;
  readonly fault: string;
  readonly remedy: string;
  readonly search: Search;
}

const shownMax = 3;
/** Stands for a long text, which is not loaded. */
const anyText = 'a long text';

/** False if a node need not read any data. */
export function mayBeUnreadable(own: Declarations, record: SchemaRecord): boolean {
  return suspectsOf({ own, former: formerDeclarations(record), record, isReadWhole: false }).length > 0;
}

/** Leaves out what one of the `losses` says already. */
export async function unreadableIn(
  data: StoredData,
  { own, record }: Pick<Change, 'own' | 'record'>,
  losses: readonly Loss[],
): Promise<readonly UnreadableFinding[]> {
  const change = { own, former: formerDeclarations(record), record, isReadWhole: data.isReadWhole };
  const suspects = suspectsOf(change).filter((suspect) => !losses.some(({ name }) => isNamed(suspect, name)));
  const shared = new SharedSearch(
    data.pages,
    suspects.map(({ search }) => search),
  );
  const findings: UnreadableFinding[] = [];
  for (const [first, ...others] of Map.groupBy(suspects, ({ name }) => name).values()) {
    if (first === undefined) continue;
    const ids = await shared.idsOf([first, ...others].map(({ search }) => search));
    if (ids.length > 0) findings.push(findingOf(first, ids));
  }
  return findings;
}

function findingOf({ name, field, fault, remedy }: Suspect, ids: readonly string[]): UnreadableFinding {
  const count = `${ids.length === searchedMax ? 'at least ' : ''}${ids.length} stored ${ids.length === 1 ? 'entity' : 'entities'}`;
  const examples = `${ids.length > shownMax ? ', such as' : ':'} ${ids.slice(0, shownMax).join(', ')}`;
  return {
    code: 'ENTITIES_UNREADABLE',
    subject: field,
    message: `${fault}. The field does not fit ${count}${examples}`,
    advice: `${remedy}; to accept that it then fails or is null, add \`extend schema @abandon(data: ${JSON.stringify(name)})\``,
    entities: ids,
  };
}

function isNamed(suspect: Suspect, name: string): boolean {
  return suspect.name === name || suspect.isPartOf(name);
}

/**
 * Only `check` also looks at new optional properties, and at all fields if the former schema is not known. These seldom
 * fail, so no node should delay its start for them.
 */
function suspectsOf(change: Change): readonly Suspect[] {
  const { own, former, record, isReadWhole } = change;
  if (record.ruleInputs?.running.includes(own.digest) === true || (former === null && !isReadWhole)) return [];
  const mayBeStored = (type: EntityType): boolean => own.entities.has(type) && record.keys?.has(type) !== false;
  const ofEntities = [...own.entities.keys()]
    .filter(mayBeStored)
    .flatMap((type) => ofProperties(change, { type, association: null }));
  const ofAssociations = [...own.associations.values()].flatMap((declared) =>
    typesIn(declared.fromType)
      .filter(mayBeStored)
      .flatMap((type) => ofAssociation(change, declared, type)),
  );
  const abandoned = [...(own.abandoned ?? [])];
  return [...ofEntities, ...ofAssociations].filter((suspect) => !abandoned.some((name) => isNamed(suspect, name)));
}

function propertiesOf(declarations: Declarations | null, { type, association }: Owner) {
  if (association === null) return declarations?.entities.get(type)?.properties;
  const declared = declarations?.associations.get(association);
  return declared && isOneOf(declared.fromType, type) ? declared.properties?.properties : undefined;
}

function ofProperties(change: Change, owner: Owner): readonly Suspect[] {
  const { own, former, isReadWhole } = change;
  const declared = own.associations.get(owner.association ?? '');
  const holder = declared?.properties?.type ?? entityTypeName(own, owner.type);
  const inverse = declared?.inverse ?? owner.association;
  const before = propertiesOf(former, owner);
  return [...(propertiesOf(own, owner)?.values() ?? [])].flatMap((property) => {
    if (property.computed !== undefined) return [];
    const found = before?.get(property.name) ?? before?.get(propertyName(property));
    const was = found?.computed === undefined ? found : undefined;
    const [data = '', ofInverse = ''] = [owner.association, inverse].map((association) =>
      dataName({ type: owner.type, association, property: was?.name ?? property.name }),
    );
    const faults = [
      ...(needsValue(property) && !(was && needsValue(was)) ? [missingValue(was)] : []),
      ...(was !== undefined || isReadWhole || needsValue(property) ? unfitValues(property, was) : []),
    ];
    return faults.map(({ suffix, alike, fails, ...texts }): Suspect => {
      const isAlike = (name: string): boolean =>
        [data, ofInverse].some(
          (each) => name === each + suffix || (alike ?? []).some((end) => name.startsWith(each + end)),
        );
      const mayBeRenamed = fails(null) && found === undefined;
      return {
        ...texts,
        name: data + suffix,
        field: `${holder}.${propertyName(property)}`,
        isPartOf: (name) => isAlike(name) || (mayBeRenamed && isGone(change, owner, name)),
        search: { ...owner, kind: 'properties', fails: (all) => fails(readValue(property, all)) },
      };
    });
  });
}

interface ValueFault extends Pick<Suspect, 'fault' | 'remedy'> {
  /** Follows the name of the data in that of the loss. */
  readonly suffix: string;
  /** How the suffixes of other losses for the same change begin. */
  readonly alike?: readonly string[];
  readonly fails: (value: JsonValue) => boolean;
}

function needsValue({ required, defaultValue = null }: PropertyDeclaration): boolean {
  return required && defaultValue === null;
}

function readValue(property: PropertyDeclaration, all: Properties): JsonValue {
  const value = valueIn(property, all) ?? null;
  return isTextReference(value) ? anyText : value;
}

const ifRenamed = 'if it was renamed, state its former name with @was. Otherwise ';
const ifUndeclared =
  'if that type was renamed, state its former name with @was. If its file is missing, put it back. Otherwise ';
const inThreeSteps = 'declare it as optional first, then migrate the stored data, and then make it required';

function missingValue(was: PropertyDeclaration | undefined): ValueFault {
  return {
    suffix: ' as required',
    alike: [' with the default '],
    fault: 'it is required, and its value is missing',
    remedy: `${was === undefined ? ifRenamed : ''}give it a @default, or ${inThreeSteps}`,
    fails: (value) => value === null,
  };
}

function unfitValues(property: PropertyDeclaration, was: PropertyDeclaration | undefined): readonly ValueFault[] {
  const { kind, list, values } = property;
  const isAllowed = (item: JsonValue): boolean => item === null || values?.some((each) => each === item) !== false;
  const itemsOf = (value: JsonValue): readonly JsonValue[] => (Array.isArray(value) ? value : [value]);
  if (was?.list === list && was.values !== undefined && values !== undefined)
    return was.values
      .filter((value) => !isAllowed(storedValue(property, value)))
      .map((value) => ({
        suffix: `.${value}`,
        fault: `its enum lacks the stored value ${value}`,
        remedy: `if ${value} was renamed, state that with @was. Otherwise keep it in the enum, migrate the stored data, and then remove it`,
        fails: (stored) => itemsOf(stored).includes(value),
      }));
  if (values === undefined && showsAllOf(property, was)) return [];
  const formerType = was?.list === true && !list ? 'a list' : was?.values === undefined ? was?.kind : 'enum';
  return [
    {
      suffix: ` as ${formerType ?? 'another type'}`,
      alike: was === undefined ? [' as ', '.'] : [],
      fault: `stored values do not fit ${values === undefined ? `the type ${list ? `[${kind}]` : kind}` : `its ${list ? 'list of an ' : ''}enum`}`,
      remedy:
        'add an optional property with another name first, then migrate the stored data into it, and then remove this one',
      fails: (value) => value !== null && !(isReadable(property, value) && itemsOf(value).every(isAllowed)),
    },
  ];
}

/** Whether the type shows every value of the former one. */
function showsAllOf({ kind, list }: PropertyDeclaration, was: PropertyDeclaration | undefined): boolean {
  if (kind === 'JSON' && !list) return true;
  if (was?.list !== list) return false;
  return was.kind === kind || (kind === 'String' && was.kind !== 'JSON') || (kind === 'Float' && was.kind === 'Int');
}

/** Whether the name is that of a loss of a field which the owner no longer has. A new field may have taken its place. */
function isGone({ own, former, record }: Change, owner: Owner, name: string): boolean {
  const [data = ''] = name.split(' ');
  if (record.associations.has(data) && !own.associations.has(data)) {
    const before = (former ?? record).associations.get(data);
    return before !== undefined && isOneOf(before.fromType, owner.type);
  }
  const property = data.slice(data.lastIndexOf('.') + 1);
  if (data !== dataName({ ...owner, property }) || own.associations.has(data)) return false;
  const now = propertiesOf(own, owner);
  const isDeclared = now !== undefined && (now.has(property) || shownProperties(now).has(property));
  return !isDeclared && (former === null || propertiesOf(former, owner)?.has(property) === true);
}

function ofAssociation(change: Change, declared: AssociationDeclaration, type: EntityType): readonly Suspect[] {
  const { own, former, record } = change;
  const { type: association, inverse, field: name } = declared;
  const lists = { type, association };
  const recorded = record.associations.get(association);
  // Both directions have the same properties.
  const isMirror = inverse !== null && inverse < association && recorded?.inverses.every((each) => each === inverse);
  const ofEdges = recorded === undefined || isMirror === true ? [] : ofProperties(change, lists);
  if (name === undefined) return ofEdges;
  const found = former?.associations.get(association);
  const was = found?.field !== undefined && isOneOf(found.fromType, type) ? found : undefined;
  const [data, field] = [dataName({ ...lists, property: null }), `${entityTypeName(own, type)}.${name}`];
  const missing: Suspect = {
    name: `${data} as required`,
    field,
    fault: 'it is required, and its association is missing',
    remedy: `${was === undefined ? ifRenamed : ''}${inThreeSteps}`,
    isPartOf: (other) => was === undefined && isGone(change, { type, association: null }, other),
    search: { ...lists, kind: 'empty' },
  };
  const targets = formerTargets(declared, (was ?? recorded)?.toType).map((target): Suspect => {
    const shown = target === null ? 'a former type' : `the type ${entityTypeName(own, target)}`;
    return {
      name: `${data} to ${target ?? 'another type'}`,
      field,
      fault: `stored associations lead to ${shown}, which it no longer allows`,
      remedy: `${own.entities.has(target ?? '') ? '' : ifUndeclared}let the field lead to a union with that type, then replace these associations, and then narrow the field`,
      isPartOf: (other) => target === null && other.startsWith(`${data} to `),
      search: {
        ...lists,
        kind: 'ends',
        fails: ({ endType, isNewest }) =>
          endType !== null &&
          (isNewest || !declared.single) &&
          (target === null ? !isOneOf(declared.toType, endType) : endType === target),
      },
    };
  });
  return [...(declared.required === true && was?.required !== true ? [missing] : []), ...targets, ...ofEdges];
}

/** Null stands for any type, since running nodes tell only those at the end of an association with an inverse. */
function formerTargets({ toType }: AssociationDeclaration, before: string | undefined): readonly (EntityType | null)[] {
  if (before === undefined) return [];
  return before === '' ? [null] : typesIn(before).filter((type) => !isOneOf(toType, type));
}
