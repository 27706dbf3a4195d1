/** The differences of properties, those of entities and those of associations. */
import { associationsFrom, typesIn, type Declarations, type PropertyDeclaration } from '../declarations.ts';
import type { JsonValue, Properties } from '../entity.ts';
import { checkDeclaredValue, isOfKind } from '../evaluation/validate-properties.ts';
import { jsonEqual } from '../json.ts';
import { isTextReference } from '../long-texts.ts';
import { isReadable } from '../readable-values.ts';
import { noRule } from '../rules/access-rules.ts';
import { isStatedByApp } from '../rules/read-rights.ts';
import { declaresProperty, entityTypeName, propertyName, shownValue } from '../schema-names.ts';
import { storedValue, valueIn, withoutHidden } from '../schema-names.ts';
import type { Change, Difference } from './differences.ts';
import { ofProperties, type Owner, type Probe } from './probes.ts';
import { formerSchema } from './recorded-rules.ts';
import { dataName, inputKey, propertiesAt, propertyInput, ruleInputsOf } from './rule-inputs.ts';

export const inThreeSteps = 'declare it as optional first, then migrate the stored data, and then make it required';
/** Under the name of a new property, only an import or an operator can have stored values. So a sample must do. */
const newNameReadMax = 1_000;
/** Undeclared properties may have any names. This many are listed for a type. */
const namesMax = 20;

/** One property under both schemas. `was` is absent if it is new. */
interface Field extends Change {
  readonly owner: Owner;
  readonly property: PropertyDeclaration;
  readonly was: PropertyDeclaration | undefined;
}

/** A difference of one property. Its `suffix` follows the name of the data in `Difference.name`. */
interface Fault extends Omit<Difference, 'subject' | 'name' | 'probe'> {
  readonly suffix: string;
  /** Gets the stored value, or null. */
  readonly finds: (value: JsonValue, all: Properties) => boolean;
  readonly readMax?: number;
}

export function propertyDifferences(change: Change): readonly Difference[] {
  const { own, former, record } = change;
  // Both directions have the same properties, unless the inverse has changed.
  const ofAssociations = [...own.associations.values()].flatMap(({ type: association, inverse, fromType }) => {
    const inverses = record.associations.get(association)?.inverses;
    const isMirror = inverse !== null && inverse < association && inverses?.every((each) => each === inverse);
    return inverses === undefined || isMirror ? [] : typesIn(fromType).map((type) => ({ type, association }));
  });
  const ofEntities = [...own.entities.keys()].map((type) => ({ type, association: null }));
  return [...ofEntities, ...ofAssociations].flatMap((owner: Owner) => {
    const [now, before] = [propertiesAt(own, owner), propertiesAt(former, owner)];
    const fields = [...(now?.values() ?? [])].map((property): Field => {
      const was = before?.get(property.name) ?? before?.get(propertyName(property));
      return { ...change, owner, property, was };
    });
    const removed = [...(before?.values() ?? [])].filter(
      ({ name, computed }) => !computed && !declaresProperty(now, name),
    );
    const added = fields.flatMap(({ property, was }) => (was || property.computed ? [] : property));
    return [
      ...removed.flatMap((was) => ofRemoved(change, owner, { was, added })),
      ...fields.flatMap(ofField),
      ...(own.rules?.isStrict === true ? [ofUndeclared(change, owner)] : []),
    ];
  });
}

function holderName(own: Declarations, { type, association }: Owner): string {
  return own.associations.get(association ?? '')?.properties?.type ?? association ?? entityTypeName(own, type);
}

function probeAt(own: Declarations, owner: Owner, test: (all: Properties) => boolean): Probe {
  const { inverse = null, toType = '' } = own.associations.get(owner.association ?? '') ?? {};
  const others = inverse === null ? [] : typesIn(toType).map((type) => ({ type, association: inverse }));
  return { ...ofProperties(owner, test), reversed: others.map((other) => ofProperties(other, test)) };
}

/** A property is gone, while a new one may be meant to show its values. */
function ofRemoved(
  { own }: Change,
  owner: Owner,
  { was, added }: { readonly was: PropertyDeclaration; readonly added: readonly PropertyDeclaration[] },
): readonly Difference[] {
  const [from, shown] = [propertyInput(owner, was), propertyName(was)];
  const successors = added.filter((each) => isAlike(was, each));
  const isAssociation =
    owner.association === null && associationsFrom(own, owner.type).some(({ field }) => field === shown);
  const [name, subject] = [dataName(from), `${holderName(own, owner)}.${shown}`];
  const removal: Difference = {
    kind: 'propertyRemoved',
    subject,
    name,
    isNew: true,
    probe: probeAt(own, owner, (all) => valueIn(was, all) !== undefined),
    fault: 'the schema does not declare this property, so no field shows its values. They are not deleted',
    remedy: `declare it again, or delete them after the restart with \`instaface purge ${name}\``,
  };
  if (successors.length === 0 && !isAssociation) return [removal];
  const isMissed = (value: JsonValue): boolean =>
    value !== null && (isAssociation || successors.some(({ defaultValue = null }) => !jsonEqual(value, defaultValue)));
  const names = successors.map(propertyName).join(' or ') || `the association ${shown}`;
  return [
    {
      ...removal,
      kind: 'wasMissing',
      probe: probeAt(own, owner, (all) => isMissed(valueIn(was, all) ?? was.defaultValue ?? null)),
      fault: `the property ${shown} is gone, and ${names} is new. Its stored values would be hidden, and the new field would not show them`,
      remedy:
        'if it was renamed, state its former name with @was. If a new field replaces it, declare both, and fill the new one first',
      renaming: { name, from, to: successors.map((each) => propertyInput(owner, each)) },
    },
    removal,
  ];
}

/** Whether both hold the same sort of value, or one name contains the other. */
function isAlike(was: PropertyDeclaration, now: PropertyDeclaration): boolean {
  const [one = '', other = ''] = [was, now].map((each) => propertyName(each).toLowerCase());
  if (Math.min(one.length, other.length) > 2 && (one.includes(other) || other.includes(one))) return true;
  const sortOf = ({ kind, list, values }: PropertyDeclaration): string =>
    `${list} ${values ? 'enum' : kind.replace('Int', 'Float').replace('ID', 'String').replace('Private', '')}`;
  return sortOf(was) === sortOf(now) && (now.values?.some((each) => was.values?.includes(each)) ?? true);
}

/** Under rules, only operators read what imports or earlier schemas have left under other names. */
function ofUndeclared({ own, former }: Change, owner: Owner): Difference {
  const [declared, names] = [propertiesAt(own, owner), new Set<string>()];
  const probe = ofProperties(owner, (all) => {
    const found = Object.keys(withoutHidden(all, declared)).filter((name) =>
      [declared, propertiesAt(former, owner)].every((each) => !declaresProperty(each, name)),
    );
    for (const name of found) if (names.size < namesMax) names.add(name);
    return found.length > 0;
  });
  const subject = owner.association ?? entityTypeName(own, owner.type);
  return {
    kind: 'propertyRemoved',
    subject,
    name: `${subject} with undeclared properties`,
    isNew: false,
    probe,
    fault: () => `the schema does not declare ${[...names].toSorted().join(', ')}, so only operators read these values`,
    remedy: `to show a property, declare it with the rule that it should have. To delete it, run \`instaface purge ${subject}.NAME\` after the restart`,
  };
}

function ofField(field: Field): readonly Difference[] {
  const { own, owner, property, was } = field;
  const data = dataName({ ...owner, property: was?.name ?? property.name });
  const faults =
    property.computed || was?.computed
      ? ofComputed(field)
      : [...ofAbsentValue(field), ...ofUnfitValues(field), ...ofConstraint(field), ...ofWriteRule(field)];
  return faults.map(({ suffix, finds, readMax, ...fault }) => {
    const probe = probeAt(own, owner, (all) => finds(valueIn(property, all) ?? null, all));
    const subject = `${holderName(own, owner)}.${propertyName(property)}`;
    return { ...fault, subject, name: data + suffix, probe: readMax === undefined ? probe : { ...probe, readMax } };
  });
}

/** A property becomes computed, or is no longer. Neither takes over the values of the other. */
function ofComputed({ property, was }: Field): readonly Fault[] {
  if (was === undefined || (was.computed !== undefined && property.computed !== undefined)) return [];
  const read = (each: PropertyDeclaration, all: Properties) => valueIn(each, all) ?? each.defaultValue ?? null;
  const isComputed = property.computed !== undefined;
  const finds: Fault['finds'] = (_, all) =>
    isComputed ? read(was, all) !== (was.defaultValue ?? null) : read(was, all) !== read(property, all);
  const fault = isComputed
    ? 'it is computed now, which hides the values that clients have written'
    : 'it is no longer computed, and loses the values that it shows';
  const suffix = ` as ${isComputed ? 'written' : 'computed'}`;
  return [{ kind: 'valueReplaced', suffix, isNew: true, finds, fault, remedy: 'give the new property another name' }];
}

function ofAbsentValue({ property, was }: Field): readonly Fault[] {
  const needsValue = ({ required, defaultValue = null }: PropertyDeclaration) => required && defaultValue === null;
  const finds = (value: JsonValue): boolean => value === null;
  if (needsValue(property)) {
    const fault = 'it is required, and the field fails where its value is missing';
    const [isNew, remedy] = [was === undefined || !needsValue(was), `give it a @default, or ${inThreeSteps}`];
    return [{ kind: 'valueMissing', suffix: ' as required', isNew, finds, fault, remedy }];
  }
  const [before, now] = [was?.defaultValue ?? null, property.defaultValue ?? null];
  const [former, present] = [before, now].map((value) => JSON.stringify(shownValue(property, value)));
  if (was === undefined || former?.replaceAll('"', '') === present?.replaceAll('"', '')) return [];
  return [
    {
      // A first default is how old entities get a value.
      kind: before === null ? 'defaultAdded' : 'defaultChanged',
      suffix: ` with the default ${JSON.stringify(before).replaceAll('"', '')}`,
      isNew: true,
      finds,
      fault: `where no value is stored, it would read ${present} instead of ${former}`,
      remedy: 'to keep these values, restore the former default, write them, and then change the default',
    },
  ];
}

function ofUnfitValues({ owner, property, record, was }: Field): readonly Fault[] {
  const { kind, list, values } = property;
  const isAllowed = (item: JsonValue): boolean => item === null || values?.some((each) => each === item) !== false;
  const isEnum = was?.list === list && was.values !== undefined && values !== undefined;
  const lost = isEnum ? (was.values ?? []).filter((value) => !isAllowed(storedValue(property, value))) : [];
  const ofLost = lost.map((value): Fault => {
    const [from, to] = [propertyInput(owner, was ?? property), [propertyInput(owner, property)]];
    return {
      kind: 'valueUnfit',
      suffix: `.${value}`,
      isNew: true,
      finds: (stored) => itemsOf(stored).includes(value),
      fault: `its enum lacks ${value}, and the field fails where that is stored`,
      remedy: `if ${value} was renamed, state that with @was. Otherwise keep it in the enum, migrate the stored data, and then remove it`,
      renaming: { name: `${dataName(from)}.${value}`, from, to, value },
    };
  });
  const isNew = !isEnum && (values !== undefined || !showsAllOf(property, was));
  const isFit = (item: JsonValue): boolean =>
    lost.some((each) => each === item) || (isAllowed(item) && !(isNew && isAltered(property, item, was)));
  const formerType = was?.list === true && !list ? 'a list' : was?.values === undefined ? was?.kind : 'enum';
  const unfit: Fault = {
    kind: 'valueUnfit',
    suffix: ` as ${formerType ?? 'another type'}`,
    isNew,
    finds(stored) {
      const value = isTextReference(stored) ? 'a long text' : stored;
      return value !== null && !(isReadable(property, value) && itemsOf(value).every(isFit));
    },
    fault: becomesPrivate(property, was)
      ? 'its stored files were sent as public ones, so anybody who has their URLs could still download them'
      : `stored values do not fit ${values === undefined ? `the type ${list ? `[${kind}]` : kind}` : 'its enum'}, so the field would fail or show another value`,
    remedy:
      'add an optional property with another name first, then migrate the stored data into it, and then remove this one',
  };
  const isReturning = formerSchema(record)?.removed.has(`property read ${owner.type}.${property.name}`) === true;
  if (was !== undefined || isReturning) return [...ofLost, unfit];
  return [
    { ...unfit, readMax: newNameReadMax },
    { ...unfit, isNew: false },
  ];
}

function itemsOf(value: JsonValue): readonly JsonValue[] {
  return Array.isArray(value) ? value : [value];
}

/** Whether the type shows every value of the former one. */
function showsAllOf({ kind, list }: PropertyDeclaration, was: PropertyDeclaration | undefined): boolean {
  if (kind === 'JSON' && !list) return true;
  if (was?.list !== list) return false;
  return was.kind === kind || (kind === 'String' && was.kind !== 'JSON') || (kind === 'Float' && was.kind === 'Int');
}

/** Whether a readable value is converted to one that means something else: `"01067"` to 1067, 7 to true, or seconds to 1970. */
function isAltered(property: PropertyDeclaration, item: JsonValue, was: PropertyDeclaration | undefined): boolean {
  const { kind } = property;
  if (item === null || isOfKind(property, item) || kind === 'String' || kind === 'ID') return false;
  if (kind === 'Boolean') return item !== 0 && item !== 1;
  if (kind === 'Int' || kind === 'Float') return typeof item === 'string' && String(Number(item)) !== item;
  // A path stays that of its file, whichever scalar of files declares it. So a public file stays public.
  return kind === 'DateTime' || !/File|Picture/.test(was?.kind ?? '') || becomesPrivate(property, was);
}

function becomesPrivate({ kind }: PropertyDeclaration, was: PropertyDeclaration | undefined): boolean {
  return kind.startsWith('Private') && /^(File|Picture)$/.test(was?.kind ?? '');
}

/** Stored values stay readable, so a tighter `@constraint` is only reported. */
function ofConstraint({ property, was }: Field): readonly Fault[] {
  if (property.constraint === undefined) return [];
  let reason = '';
  const finds = (value: JsonValue): boolean => {
    if (value === null || isTextReference(value) || !itemsOf(value).every((item) => isOfKind(property, item)))
      return false;
    try {
      checkDeclaredValue(property, value, propertyName(property));
      return false;
    } catch (error) {
      reason ||= error instanceof Error ? error.message : String(error);
      return true;
    }
  };
  const isNew = JSON.stringify(property.constraint) !== JSON.stringify(was?.constraint);
  const fault = (): string => `stored values break its @constraint: ${reason}`;
  const remedy = 'allow these values, or change them, which also works under the new schema';
  return [{ kind: 'constraintBroken', suffix: ' without its constraint', isNew, finds, fault, remedy }];
}

/** The first rule for writing does not undo what people have written. That matters if the app then trusts the value. */
function ofWriteRule({ own, former, record, owner: { type, association }, property, was }: Field): readonly Fault[] {
  const rule = own.rules?.properties.get(type)?.get(property.name)?.write ?? noRule;
  const wasGuarded = record.guards.some(
    (each) => each.type === type && each.name === property.name && each.right === 'write',
  );
  if (association !== null || !isStatedByApp(rule) || wasGuarded || former === own) return [];
  const { create = noRule, update = noRule } = former.rules?.types.get(type) ?? {};
  const hadPeople = Boolean(former.rules?.subject) && [create, update].some(({ grants }) => grants?.length !== 0);
  // For stored data of 0.9.0: unless its schema was strict, people could write any name.
  if (!hadPeople || (was === undefined && former.rules?.isStrict === true)) return [];
  const isForStaff = rule.grants?.every(({ where }) => where.length === 0) === true;
  const isRead = ruleInputsOf(own).has(inputKey({ type, association, property: property.name }));
  return [
    {
      kind: was === undefined || isRead || (isForStaff && !isEveryones(property)) ? 'valueTrusted' : 'valueGuarded',
      suffix: ' as unchecked',
      isNew: true,
      finds: (value) => value !== null && !jsonEqual(value, property.defaultValue ?? null),
      fault: 'it gets a rule for writing, but people have been able to set it, and what they have stored still counts',
      remedy: 'look at these values (--json lists the entities), and correct those that nobody should have set',
    },
  ];
}

/** Every entity has had to get a value, so one tells nothing. */
function isEveryones({ required, defaultValue }: PropertyDeclaration): boolean {
  return required && defaultValue === undefined;
}
