/** The differences of associations: those that are no longer shown, and fields that do not fit what is stored. */
import { isRanking } from '../computed/ranking-types.ts';
import { associationsFrom, isOneOf, typesIn, type AssociationDeclaration } from '../declarations.ts';
import { isInverseName } from '../derived-names.ts';
import type { AssociationType, EntityType } from '../identifiers.ts';
import { declaresProperty, entityTypeName, isOwnAssociationName, typeNamed } from '../schema-names.ts';
import type { Change, Difference } from './differences.ts';
import { ofLength, ofTarget } from './probes.ts';
import { inThreeSteps } from './property-differences.ts';
import { associationInput, dataName } from './rule-inputs.ts';
import { takenName } from './type-differences.ts';

export function associationDifferences(change: Change): readonly Difference[] {
  const { own, former, record } = change;
  const atEachType = (
    { associations }: Change['own'],
    find: (change: Change, declared: AssociationDeclaration, type: EntityType) => readonly Difference[],
  ) =>
    [...associations.values()].flatMap((declared) =>
      typesIn(declared.fromType).flatMap((type) =>
        declared.field !== undefined && own.entities.has(type) ? find(change, declared, type) : [],
      ),
    );
  const removed = [...record.associations.keys()].filter((type) => !own.associations.has(type) && !isRanking(type));
  return [
    ...atEachType(former, ofFormerField),
    ...removed.toSorted().flatMap((association) => ofRemoved(change, association)),
    ...atEachType(own, ofField),
  ];
}

/** A field no longer shows its associations, while a new or changed one may be meant to. */
function ofFormerField(change: Change, was: AssociationDeclaration, type: EntityType): readonly Difference[] {
  const { own } = change;
  // A removed type has a difference of its own.
  if (!typesIn(was.toType).some((target) => own.entities.has(target))) return [];
  const successors = successorsOf(change, was, type);
  const isProperty = declaresProperty(own.entities.get(type)?.properties, was.field ?? '');
  if (successors.length === 0 && !(isProperty && !own.associations.has(was.type))) return [];
  const from = associationInput(type, was);
  const [name, subject] = [dataName(from), `${entityTypeName(own, type)}.${was.field}`];
  return [
    {
      kind: 'wasMissing',
      subject,
      name,
      isNew: true,
      probe: ofLength(type, was.type, (length) => length > 0),
      fault: `${subject} no longer shows the associations that are stored as ${name}, and the field that takes its place would lack them`,
      remedy: 'restore its former declaration. If a new field replaces it, declare both, and fill the new one first',
      renaming: { name, from, to: successors.map((each) => associationInput(type, each)) },
    },
  ];
}

function successorsOf({ own, former }: Change, was: AssociationDeclaration, type: EntityType) {
  const all = associationsFrom(own, type);
  const namesake = all.find(({ field }) => field === was.field);
  if (namesake !== undefined) {
    // A migration has filled it under another name, or as an entity type.
    const before = former.associations.get(namesake.type);
    const isPrepared = before !== undefined && (before.field !== undefined || before.toType !== was.toType);
    return isPrepared ? [] : [namesake];
  }
  if (all.some((each) => each.type === was.type)) return [];
  const added = all.filter(
    ({ toType, type: association }) =>
      !former.associations.has(association) && typesIn(toType).some((target) => isOneOf(was.toType, target)),
  );
  // A renamed field is more likely than one that has moved to the other end.
  const fields = added.filter(({ field }) => field !== undefined);
  return fields.length > 0 ? fields : added.filter(({ single }) => single === was.single);
}

function ofRemoved({ own, former, named, record }: Change, association: AssociationType): readonly Difference[] {
  const { fromType = '', inverses = [] } = record.associations.get(association) ?? {};
  const was = isOwnAssociationName(own, association) ? typeNamed(own.associations, association)?.type : undefined;
  const [inverse = null] = inverses.length === 1 ? inverses : [];
  // One direction stands for both.
  const isMirror = inverse !== null && !own.associations.has(inverse) && inverse < association;
  if (isInverseName(association) || (was === undefined && isMirror)) return [];
  const words: Pick<Difference, 'kind' | 'fault' | 'remedy' | 'isNew'> =
    was === undefined
      ? {
          kind: 'typeRemoved',
          isNew: former.associations.has(association),
          fault: 'associations are stored under this name, which no field has. They are hidden and not deleted',
          remedy: `declare the field again, or add @was to what was renamed. To delete them, run \`instaface purge ${association}\` after the restart`,
        }
      : { ...takenName(association, was), isNew: named.associations.get(was)?.renamed !== association };
  return typesIn(fromType).map((type) => {
    const probe = ofLength(type, association, (length) => length > 0);
    return { ...words, subject: association, name: association, probe };
  });
}

function ofField({ own, former, record }: Change, declared: AssociationDeclaration, type: EntityType): Difference[] {
  const { type: association, inverse, required, single, toType } = declared;
  const [found, recorded] = [former.associations.get(association), record.associations.get(association)];
  const was = found?.field !== undefined && isOneOf(found.fromType, type) ? found : undefined;
  const data = dataName({ type, association, property: null });
  const subject = `${entityTypeName(own, type)}.${declared.field}`;
  const differences: Difference[] = [];
  if (required === true)
    differences.push({
      kind: 'associationMissing',
      subject,
      name: `${data} as required`,
      isNew: was?.required !== true,
      probe: ofLength(type, association, (length) => length === 0),
      fault: 'it is required, and the field fails where its association is missing',
      remedy: inThreeSteps,
    });
  if (recorded === undefined) return differences;
  if (single && (was?.single === false || !recorded.single))
    differences.push({
      kind: 'entriesHidden',
      subject,
      name: `${data} as a list`,
      isNew: was?.single !== true,
      probe: ofLength(type, association, (length) => length > 1),
      fault: 'it was a list, and shows only the newest of several entries',
      remedy: 'keep the list until each entity has at most one entry',
    });
  if (inverse === association && was !== undefined && was.inverse !== association)
    differences.push({
      kind: 'entriesHidden',
      subject,
      name: `${data} as one-way`,
      isNew: true,
      probe: ofLength(type, association, (length) => length > 0),
      fault: 'it becomes symmetric, but its stored associations would show at only one of their ends',
      remedy: 'add a symmetric field with another name first, then fill it, and then remove this one',
    });
  const ends = [found?.toType, record.associations.get(inverse ?? '')?.fromType].flatMap((each) => each ?? []);
  for (const target of new Set(ends.flatMap(typesIn).filter((each) => !isOneOf(toType, each))))
    differences.push({
      kind: 'valueUnfit',
      subject,
      name: `${data} to ${target}`,
      isNew: was === undefined || isOneOf(was.toType, target),
      probe: ofTarget(type, declared, target),
      fault: `it no longer leads to the type ${entityTypeName(own, target)}, and fails where a stored association does`,
      remedy: `${own.entities.has(target) ? '' : ifUndeclared}let the field lead to a union with that type, then replace these associations, and then narrow the field`,
    });
  return differences;
}

const ifUndeclared =
  'if that type was renamed, state its former name with @was. If its file is missing, put it back. Otherwise ';
