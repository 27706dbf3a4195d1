/** Finds the fields that are associations, and pairs those that `of` joins. `expand-associations.ts` then names them. */
import type { DefinitionNode, FieldDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { listText } from '#server/graph/combinations.ts';
import { joinTypes, typesIn } from '#server/graph/declarations.ts';
import { directiveOf, directiveText, isEntityType, locationOf, namedType, givenValue } from './type-nodes.ts';
import { KnownDefinitions } from './typed/known-definitions.ts';
import { builtIn, ownInterfaces } from './typed/own-interfaces.ts';

/** A field of an entity type that is an association. A field of an interface is one for each type that implements it. */
export interface End {
  readonly entity: ObjectTypeDefinitionNode;
  readonly field: FieldDefinitionNode;
  /** The type of the field as it is written, which may be an interface or a union. */
  readonly target: string;
  /** The entity types that `target` stands for. */
  readonly targets: readonly string[];
  /** Its `@association` states a `type`. */
  readonly isLong: boolean;
  /** The field that it names with `of`. */
  readonly of: string | null;
  /** The same field in the interfaces of `entity`. */
  readonly inInterfaces: readonly FieldDefinitionNode[];
  /** The type that declares the field first: an interface, or else `entity`. Several interfaces are an error, unless names are stated. */
  readonly owners: readonly string[];
}

export type Report = (end: End, message: string) => void;

/** `definitions`: with their extensions merged, and with the fields that they inherit. */
export function associationEnds(definitions: readonly DefinitionNode[]): readonly End[] {
  const known = new KnownDefinitions(definitions);
  const entities = definitions.filter(isEntityType);
  const interfaces = ownInterfaces(definitions);
  const entitiesOf = (type: string): readonly string[] =>
    builtIn.has(type)
      ? entities.map(({ name }) => name.value)
      : known.typesOf(type).filter((each) => isEntityType(known.object(each)));
  return entities.flatMap((entity) =>
    (entity.fields ?? []).flatMap((field): readonly End[] => {
      const directive = directiveOf(field, 'association');
      const written = namedType(field.type).name.value;
      // A file may write a list out as a connection.
      const nodes = directive && entitiesOf(written).length === 0 ? known.field(written, 'nodes') : undefined;
      const target = nodes === undefined ? written : namedType(nodes.type).name.value;
      const targets = entitiesOf(target);
      if (directive === undefined && (targets.length === 0 || isOtherKind(field))) return [];
      const declaring = (entity.interfaces ?? []).flatMap(({ name }) => {
        const found = interfaces.get(name.value);
        const same = found?.fields?.find((each) => each.name.value === field.name.value);
        // A field with a narrower type cannot share the association of its interface.
        return found && same && namedType(same.type).name.value === written ? { type: found, same } : [];
      });
      const names = new Set(declaring.map(({ type }) => type.name.value));
      const first = declaring.filter(({ type }) => !type.interfaces?.some(({ name }) => names.has(name.value)));
      const owners = first.length === 0 ? [entity.name.value] : first.map(({ type }) => type.name.value).toSorted();
      const isLong = givenValue(directive, 'type') !== undefined;
      const inInterfaces = declaring.map(({ same }) => same);
      return [{ entity, field, target, targets, isLong, of: directiveText(directive, 'of'), inInterfaces, owners }];
    }),
  );
}

/** Whether code or paths answer the field. */
function isOtherKind(field: FieldDefinitionNode): boolean {
  return (field.arguments ?? []).length > 0 || ['through', 'propertiesOf'].some((name) => directiveOf(field, name));
}

/** Such as `Note.author`. The ends that an interface declares have the same path. */
export function pathOf({ owners: [owner], field }: End): string {
  return `${owner}.${field.name.value}`;
}

/** A name that a field in the long form states. */
export function statedName({ field }: End, argument: 'type' | 'inverse'): string | null {
  return directiveText(directiveOf(field, 'association'), argument);
}

/** Maps each end with `of` to the one that it names. Symmetric ends are left out, and so are those that are reported. */
export function namedEnds(ends: readonly End[], report: Report): ReadonlyMap<End, End> {
  const named = new Map<End, End>();
  for (const end of ends) {
    if (end.of === null || end.isLong || end.targets.length === 0) continue;
    const found = endNamedBy(end, ends);
    if (typeof found === 'string') report(end, found);
    else if (!isSymmetric(found)) named.set(end, found);
  }
  const wrong = [...named].flatMap(([end, other]) => {
    const message = wrongPair(end, other, { ends, named });
    return message === null ? [] : { end, message };
  });
  for (const { end, message } of wrong) {
    report(end, message);
    named.delete(end);
  }
  return named;
}

export function isSymmetric({ entity, field, of, targets }: End): boolean {
  return of === field.name.value && targets.includes(entity.name.value);
}

/** Equal for the ends of several types that are one association. */
function identityOf(end: End): string {
  return end.isLong ? `@${statedName(end, 'type')}` : pathOf(end);
}

/** Returns an error message if `of` names no field that leads back. */
function endNamedBy(end: End, ends: readonly End[]): End | string {
  const { entity, target, targets, of } = end;
  const [path, holder] = [pathOf(end), entity.name.value];
  const ofTargets = ends.filter((each) => targets.includes(each.entity.name.value));
  const found = ofTargets.filter(({ field }) => field.name.value === of);
  // One type of an interface may state the former name for all.
  const other = found.find(({ field }) => directiveOf(field, 'was')) ?? found[0];
  if (other === undefined || found.length < targets.length) {
    const lacking = targets.find((type) => found.every((each) => each.entity.name.value !== type));
    const back = ofTargets.filter((each) => each.entity.name.value === lacking && each.targets.includes(holder));
    const names = back.filter((each) => each.of === null && each !== end).map(({ field }) => field.name.value);
    const advice = names.length === 0 ? `declare it there` : `${listText(names)} would lead back to ${holder}`;
    return `${path} is the other end of ${of}, but ${lacking} has no such association: ${advice}`;
  }
  if (found.some((each) => identityOf(each) !== identityOf(other)))
    return `${path} cannot be the other end of ${listText([...new Set(found.map(pathOf))])}, which are separate associations: declare ${of} once, in an interface of these types`;
  if (!other.targets.includes(holder))
    return `${path} cannot be the other end of ${pathOf(other)}, which leads to ${other.target} and not to ${holder}`;
  const holders = ends.filter((each) => identityOf(each) === identityOf(other)).map((each) => each.entity.name.value);
  if (joinTypes(holders) !== joinTypes(targets))
    return `${path} leads to ${target}, but ${pathOf(other)} is a field of ${listText(typesIn(joinTypes(holders)))}: let it lead to an interface or a union of all of them`;
  if (other.of === null || other.isLong || found.includes(end)) return other;
  return isSymmetric(other)
    ? `${pathOf(other)} is its own other end, so ${path} cannot be that`
    : `${path} and ${pathOf(other)} (${locationOf(other.field)}) both have of: leave it out at one of them`;
}

/** Returns an error message, or null. */
function wrongPair(
  end: End,
  other: End,
  { ends, named }: { readonly ends: readonly End[]; readonly named: ReadonlyMap<End, End> },
): string | null {
  const [path, otherPath] = [pathOf(end), pathOf(other)];
  const inverse = statedName(other, 'inverse');
  if (other.isLong && inverse === null)
    return `${otherPath} (${locationOf(other.field)}) has no inverse, so ${path} cannot be its other end: state an inverse there`;
  const isOtherEnd = (each: End): boolean => {
    const its = named.get(each);
    return each.isLong
      ? other.isLong && statedName(each, 'type') === inverse
      : its !== undefined && identityOf(its) === identityOf(other);
  };
  const all = ends.filter(isOtherEnd);
  const same = all.filter(({ entity }) => entity === end.entity);
  const first = same.find(({ isLong }) => isLong) ?? same[0] ?? end;
  if (first !== end)
    return `${path} cannot be the other end of ${otherPath}, since ${pathOf(first)} is that (${locationOf(first.field)})`;
  const lacking = other.targets.filter((type) => all.every(({ entity }) => entity.name.value !== type));
  return lacking.length === 0
    ? null
    : `${otherPath} leads to ${other.target}, so its other end must be a field of ${listText(lacking)} too`;
}
