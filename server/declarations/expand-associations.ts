/**
 * Gives associations their names, so that all later steps read only the long form. An association type is called after
 * its field. `@was` has the name under which it is stored, if that differs. With `notes` as the other end of `author`:
 *
 *     author: Person! @association(type: "Note.author", inverse: "Person.notes")
 *     notes: [Note!]! @association(type: "Person.notes", inverse: "Note.author") @was(name: "Note.author.inverse")
 *
 * So the stored names of both directions depend only on the field without `of`.
 */
import { GraphQLError, Kind, print } from 'graphql';
import type { ASTNode, ConstArgumentNode, ConstDirectiveNode, DefinitionNode, FieldDefinitionNode } from 'graphql';
import { listText } from '#server/graph/combinations.ts';
import { derivedName, inverseName } from '#server/graph/derived-names.ts';
import { associationEnds, isSymmetric, namedEnds, pathOf, statedName } from './association-ends.ts';
import type { End, Report } from './association-ends.ts';
import { directiveOf, directiveText, itemOf, locatedAt, locationOf, givenValue, accessOf } from './type-nodes.ts';

interface Names {
  readonly type: string;
  readonly inverse: string;
  /** The name under which `type` is stored. */
  readonly stored: string;
}

export interface ExpansionListener {
  /** Called for each error in the definition or the extension of a type. The expansion then goes on. */
  readonly onError: (type: string, error: GraphQLError) => void;
  readonly onWarning: (at: ASTNode, message: string) => void;
}

/** `definitions`: with their extensions merged, and with the fields that they inherit. */
export function expandAssociations(
  definitions: readonly DefinitionNode[],
  listener: ExpansionListener,
): readonly DefinitionNode[] {
  const ends = associationEnds(definitions);
  const report: Report = ({ entity, field }, message) =>
    listener.onError(entity.name.value, new GraphQLError(message, { nodes: field }));
  for (const end of ends) checkArguments(end, report);
  const named = namedEnds(ends, report);
  refuseForgottenPairs(ends, named, report);
  const expanded = new Map<string, FieldDefinitionNode>();
  const inInterfaces = new Map<FieldDefinitionNode, ConstDirectiveNode>();
  // The types of an interface share one node of the directive, by which `declaringInterface` finds the interface.
  const shared = new Map<string, ConstDirectiveNode>();
  for (const end of ends.filter(({ isLong }) => !isLong)) {
    const { entity, field } = end;
    const other = named.get(end);
    const names = other === undefined ? ownNames(end, named) : namesOfOtherEnd(other, named);
    if (!other?.isLong) refuseStatedNames(end, names, { ends, report });
    const [written, was] = [directiveOf(field, 'association'), directiveOf(field, 'was')];
    if (was !== undefined && other !== undefined)
      listener.onWarning(
        was,
        `@was has no effect, since the associations are stored under the name of ${pathOf(other)}`,
      );
    const own = longDirective(field, names);
    const key = `${pathOf(end)} ${print(own)}`;
    const association = shared.getOrInsert(key, own);
    const former = names.stored === names.type ? [] : [wasDirective(field, names.stored)];
    expanded.set(`${entity.name.value}.${field.name.value}`, withDirectives(field, [association, ...former]));
    for (const each of end.inInterfaces)
      if (directiveOf(each, 'association') === written) inInterfaces.set(each, association);
  }
  if (expanded.size === 0) return definitions;
  return definitions.map((definition) => {
    if (definition.kind === Kind.OBJECT_TYPE_DEFINITION && definition.fields !== undefined) {
      const type = definition.name.value;
      return {
        ...definition,
        fields: definition.fields.map((each) => expanded.get(`${type}.${each.name.value}`) ?? each),
      };
    }
    if (definition.kind !== Kind.INTERFACE_TYPE_DEFINITION || definition.fields === undefined) return definition;
    const fields = definition.fields.map((each) => {
      const association = inInterfaces.get(each);
      return association === undefined ? each : withDirectives(each, [association]);
    });
    return { ...definition, fields };
  });
}

function checkArguments(end: End, report: Report): void {
  const { field, isLong, of, owners } = end;
  const name = field.name.value;
  const has = (argument: string): boolean => givenValue(directiveOf(field, 'association'), argument) !== undefined;
  const was = directiveOf(field, 'was');
  if (has('of') && (isLong || has('inverse')))
    report(end, `${name} has of, and gets its names from that field: leave type and inverse out`);
  if (isLong) return;
  if (has('of') && of === null) report(end, 'of in @association must be the name of a field, in quotation marks');
  else if (has('inverse') && of === null)
    report(end, `${name} has an inverse and no type: to name the field at its other end, write of in place of inverse`);
  if (owners.length > 1 && (of === null || isSymmetric(end)))
    report(end, `${listText(owners)} each declare ${name}: keep it in one of them, or state its type and inverse`);
  if (was !== undefined && directiveText(was, 'name') === name)
    report(end, `${pathOf(end)} has this name now: leave @was out`);
}

/**
 * A list that lacks its `of` would stay empty, and a denial through it would deny nothing. So a list without any
 * directive is refused if its other end could be a single field, or a list with rules.
 */
function refuseForgottenPairs(ends: readonly End[], named: ReadonlyMap<End, End>, report: Report): void {
  const paired = new Set([...named.values()].map(pathOf));
  const alone = ends.filter((end) => !end.isLong && end.of === null && !paired.has(pathOf(end)));
  const lists = alone.filter(({ field }) => itemOf(field.type) !== null && !field.directives?.length);
  for (const [path, list] of new Map(lists.map((each) => [pathOf(each), each]))) {
    const back = alone.filter(
      ({ entity, field, targets }) =>
        (itemOf(field.type) === null || accessOf(field).length > 0) &&
        list.targets.includes(entity.name.value) &&
        targets.includes(list.entity.name.value),
    );
    const others = listText([...new Set(back.map(pathOf))]);
    const advice = [...new Set(back.map(({ field }) => `@association(of: "${field.name.value}")`))].join(' or ');
    if (back.length > 0 && list.targets.every((target) => back.some(({ entity }) => entity.name.value === target)))
      report(
        list,
        `${path} is a list of its own, which does not change with ${others}: for the other end, state ${advice}; to keep it so, state @association`,
      );
  }
}

/** The names of an end that has no `of`, or is symmetric. One with an error gets them too, so that no further errors follow. */
function ownNames(end: End, named: ReadonlyMap<End, End>): Names {
  const type = pathOf(end);
  const stored = storedName(end);
  if (isSymmetric(end)) return { type, inverse: type, stored };
  const fields = [...named].flatMap(([each, other]) =>
    !other.isLong && pathOf(other) === type ? each.field.name.value : [],
  );
  // The types of a union may each have another name for the field.
  const [field, ...others] = new Set(fields);
  return {
    type,
    inverse: field === undefined || others.length > 0 ? inverseName(type) : `${end.target}.${field}`,
    stored,
  };
}

/** The names of the end that names `other` with `of`. */
function namesOfOtherEnd(other: End, named: ReadonlyMap<End, End>): Names {
  if (other.isLong) {
    const type = statedName(other, 'inverse') ?? '';
    return { type, inverse: statedName(other, 'type') ?? '', stored: type };
  }
  const { type, inverse, stored } = ownNames(other, named);
  return { type: inverse, inverse: type, stored: inverseName(stored) };
}

/** From the first names of the field and its type. A field that has moved to another type states both, as in `Note.author`. */
function storedName({ entity, field, owners: [owner = ''] }: End): string {
  const was = directiveText(directiveOf(field, 'was'), 'name') ?? field.name.value;
  if (was.includes('.')) return was;
  const formerType = owner === entity.name.value ? directiveText(directiveOf(entity, 'was'), 'name') : null;
  return derivedName({ type: formerType ?? owner, field: was });
}

/** The long form may state any string, and so also one that is derived. The two fields would then share their associations. */
function refuseStatedNames(
  end: End,
  { type, inverse, stored }: Names,
  { ends, report }: { readonly ends: readonly End[]; readonly report: Report },
): void {
  const own = [type, inverse, stored, inverseName(stored)];
  for (const other of ends.filter(({ isLong }) => isLong)) {
    const stated = new Set([statedName(other, 'type'), statedName(other, 'inverse')]);
    const taken = own.find((name) => stated.has(name));
    if (taken !== undefined)
      return report(
        end,
        `${pathOf(end)} needs the name ${taken}, which ${pathOf(other)} states (${locationOf(other.field)}): join the two fields with of, or state other names`,
      );
  }
}

function longDirective(field: FieldDefinitionNode, { type, inverse }: Names): ConstDirectiveNode {
  const written = directiveOf(field, 'association');
  const own = locatedAt(written?.loc ?? field.name.loc, directive('association', { type, inverse }));
  const kept = (written?.arguments ?? []).filter(({ name }) => !['type', 'inverse', 'of'].includes(name.value));
  return { ...own, arguments: [...(own.arguments ?? []), ...kept] };
}

function wasDirective(field: FieldDefinitionNode, name: string): ConstDirectiveNode {
  return locatedAt(directiveOf(field, 'was')?.loc ?? field.name.loc, directive('was', { name }));
}

function directive(name: string, strings: Readonly<Record<string, string>>): ConstDirectiveNode {
  const given = Object.entries(strings).map(([argument, value]): ConstArgumentNode => ({
    kind: Kind.ARGUMENT,
    name: { kind: Kind.NAME, value: argument },
    value: { kind: Kind.STRING, value },
  }));
  return { kind: Kind.DIRECTIVE, name: { kind: Kind.NAME, value: name }, arguments: given };
}

/** Replaces `@association` and `@was`. If one of them is repeated, the repetition stays, and GraphQL reports it. */
function withDirectives(field: FieldDefinitionNode, added: readonly ConstDirectiveNode[]): FieldDefinitionNode {
  const replaced = new Set([directiveOf(field, 'association'), directiveOf(field, 'was')]);
  return { ...field, directives: [...added, ...(field.directives ?? []).filter((each) => !replaced.has(each))] };
}
