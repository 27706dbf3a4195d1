/**
 * Reads the texts of `@access`, `@deny` and `@right` into conditions: `club.members`, `memberships(role: ADMIN).person`,
 * `parent+.admins`, `mayRead(channel)` and `author and may(member, group)`.
 */
import { isOneOf, typesIn, type AssociationDeclaration } from '#server/graph/declarations.ts';
import { isDerivedName } from '#server/graph/derived-names.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { associated } from '#server/graph/query/where.ts';
import type { Clause } from '#server/graph/rules/access-rules.ts';
import { anyPerson, isClient } from '#server/graph/rules/client-conditions.ts';
import { repeatedStep, repeatsSeveral, whyTooLong } from '#server/graph/rules/repeated-steps.ts';
import { associationTypeName, entityTypeName, typeNamed } from '#server/graph/schema-names.ts';
import { conditionsOfStep, whyNotRepeatable, writtenSteps, type WrittenStep } from './path-steps.ts';
import { needsSubject } from './rule-where.ts';
import { fieldAt, associationOf, type SchemaContext } from './schema-context.ts';

/** Where paths begin, by stored names. `other`: for an association, the types at its other end. */
export interface Ends {
  readonly type: string;
  readonly other: string | null;
}

interface Route {
  readonly isFromTarget: boolean;
  readonly associations: readonly AssociationDeclaration[];
  /** The types at its end. */
  readonly toType: string;
  /** Whether a step has conditions. */
  readonly hasConditions: boolean;
  /** Whether a step has `+`. */
  readonly repeats: boolean;
  /** Turns conditions on the entity at its end into conditions on the one at its start. `isDenial`: see `repeatedStep`. */
  readonly leadingTo: (where: Conditions, isDenial: boolean) => Conditions;
}

interface Step {
  /** Undefined for `self` and `target`. */
  readonly association: AssociationDeclaration | undefined;
  readonly where: Conditions;
  readonly isRepeated: boolean;
}

/** Stands for all who have a right to the entity at the end of a path. */
export interface Inheritance extends Route {
  readonly right: 'read' | 'update' | 'delete' | { readonly name: string };
  /** As the SDL states it. */
  readonly path: string;
}

export interface StatedPath extends Pick<Clause, 'where' | 'ofTarget' | 'caller' | 'isToEverybody'> {
  readonly inherits?: Inheritance;
  /** The conditions of a path with a repeated step, where it denies. A named right may be used in both ways. */
  readonly inDenial?: Pick<Clause, 'where' | 'ofTarget'>;
}

/** The argument of a directive in which a path stands. */
interface Place {
  readonly right: string;
  readonly isDenial: boolean;
}

/** A string, a run of spaces, or any other character. */
const tokenPattern = /"(?:[^"\\]|\\.)*"|\s+|[^]/g;
/** `may(NAME)` and `may(NAME, PATH)`. A step named `may` has a colon after the first word in its parentheses. */
const namedPattern = /^may\(\s*(\w+)\s*(?:,\s*(\w.*?)\s*)?\)$/s;
/** In a path, the name for the other end of an association. */
const target = 'target';
const inheritedRights: ReadonlyMap<string, Inheritance['right']> = new Map([
  ['mayRead', 'read'],
  ['mayUpdate', 'update'],
  ['mayDelete', 'delete'],
]);

export const onlyGrants = 'can only grant: as a denial, it would let another grant take a right away';

export class RulePaths {
  /** The associations that the paths so far repeat. */
  readonly repeated = new Set<AssociationType>();
  readonly #context: SchemaContext;

  constructor(context: SchemaContext) {
    this.#context = context;
  }

  /** The parts that `and` joins in the text, or its only part. Returns an error message if the text is invalid. */
  read(text: string, ends: Ends, place: Place): readonly StatedPath[] | string {
    const whole = this.#part(text, ends, place);
    if (typeof whole !== 'string') return [whole];
    const words = wordsIn(text);
    if (words.length < 2) return whole;
    const joints = words.filter((_, nth) => nth % 2 === 1);
    if (joints.includes('or')) return 'has «or»: state each of its sides as a text of its own in the list';
    if (words.length % 2 === 0 || joints.some((joint) => joint !== 'and'))
      return 'is neither a path nor several that «and» joins, such as author and club.members';
    const parts: StatedPath[] = [];
    for (const word of words.filter((_, nth) => nth % 2 === 0)) {
      const part = this.#part(word, ends, place);
      if (typeof part === 'string') return `has ${word}, which ${part}`;
      parts.push(part);
    }
    return parts;
  }

  #part(text: string, ends: Ends, { right: stated, isDenial }: Place): StatedPath | string {
    if ((text === 'everybody' || text === 'signedIn') && this.associationAt(ends.type, text) === null) {
      if (text === 'signedIn' && this.#context.subject === null) return needsSubject;
      // Changes need an entity anyway.
      const isNarrower = text === 'signedIn' && (stated === 'read' || stated === 'who');
      return { where: [], isToEverybody: true, ...(isNarrower && { caller: anyPerson({ isOfDenial: isDenial }) }) };
    }
    const [, named, toNamed = 'self'] = namedPattern.exec(text) ?? [];
    if (named !== undefined) return this.#inheriting({ name: named }, toNamed, ends);
    const [, name = '', path = ''] = /^(may(?:[A-Z]\w*)?)\((.*)\)$/s.exec(text) ?? [];
    const right = inheritedRights.get(name);
    if (right === undefined)
      return name === '' || this.#stepAt(ends.type, name) !== null
        ? this.#toSubject(text, ends, isDenial)
        : 'is none of mayRead(PATH), mayUpdate(PATH), mayDelete(PATH) and may(NAME, PATH)';
    if (path === '') return `needs a path, as in ${name}(club)`;
    return isDenial ? onlyGrants : this.#inheriting(right, path, ends);
  }

  #inheriting(right: Inheritance['right'], path: string, ends: Ends): StatedPath | string {
    const route = this.#route(path, ends);
    return typeof route === 'string' ? route : { where: [], inherits: { ...route, right, path } };
  }

  #toSubject(text: string, ends: Ends, isDenial: boolean): StatedPath | string {
    const { declared, subject } = this.#context;
    if (subject === null) return needsSubject;
    const route = this.#route(text, ends);
    if (typeof route === 'string') return route;
    if (!isOneOf(route.toType, subject.type)) {
      const advice =
        isDenial || route.associations.length === 0 ? '' : `: for all who may read it, write "mayRead(${text})"`;
      return `leads to a ${entityTypeName(declared, route.toType)}, and tokens stand for a ${entityTypeName(declared, subject.type)}${advice}`;
    }
    const placed = (where: Conditions) => (route.isFromTarget ? { where: [], ofTarget: where } : { where });
    const path = placed(route.leadingTo([isClient], false));
    return route.repeats ? { ...path, inDenial: placed(route.leadingTo([isClient], true)) } : path;
  }

  #route(text: string, { type, other }: Ends): Route | string {
    const written = writtenSteps(text);
    if (written === null) return 'is not a path, such as club.members or memberships(role: ADMIN).person';
    const repeats = written.filter(({ isRepeated }) => isRepeated).length;
    if (repeats > 1) return repeatsSeveral(`${repeats} steps`);
    const isFromTarget = other !== null && written[0]?.name === target;
    const namesStart = isFromTarget || (written.length === 1 && written[0]?.name === 'self');
    const steps: Step[] = [];
    let toType = isFromTarget ? other : type;
    for (const [nth, step] of written.entries()) {
      const { name, isRepeated } = step;
      const association = nth === 0 && namesStart ? undefined : this.#stepAt(toType, name);
      if (association === null)
        return `leads nowhere: ${entityTypeName(this.#context.declared, toType)} has no association ${name}${this.#adviceOnInverse(toType)}`;
      const wrong = isRepeated ? this.#repeat(step, association) : null;
      if (wrong !== null) return wrong;
      toType = association?.toType ?? toType;
      const where = conditionsOfStep(step, toType, this.#context);
      if (typeof where === 'string') return where;
      steps.push({ association, where, isRepeated });
    }
    const leadingTo = (atEnd: Conditions, isDenial: boolean): Conditions =>
      steps.reduceRight((rest, { association, where, isRepeated }) => {
        if (association && isRepeated) return repeatedStep({ association, where }, rest, isDenial);
        const all = rest.concat(where);
        return association === undefined ? all : [associated(association, association.inverse, all)];
      }, atEnd);
    const tooLong = whyTooLong(leadingTo([isClient], false), { isInherited: false });
    if (tooLong !== null) return tooLong;
    const associations = steps.flatMap(({ association }) => association ?? []);
    return {
      isFromTarget,
      associations,
      toType,
      leadingTo,
      hasConditions: steps.some(({ where }) => where.length > 0),
      repeats: repeats > 0,
    };
  }

  /** Notes that the step is repeated. Returns an error message if it cannot be. */
  #repeat(step: WrittenStep, association: AssociationDeclaration | undefined): string | null {
    const { name } = step;
    if (association === undefined) return `repeats ${name}: only an association can be repeated`;
    const wrong = whyNotRepeatable(step, association, this.#context.declared);
    if (wrong !== null) return wrong;
    if (association.inverse === association.type)
      return `repeats ${name}, which is symmetric and so leads in a cycle: state each step, as in ${name}.${name}`;
    if (association.inverse === null)
      return `repeats ${name}, which has no inverse: state one, since a write measures its chains in both directions`;
    this.repeated.add(association.type);
    return null;
  }

  /** `types`: if there are several, the fields of all of them must be the same association. */
  associationAt(types: string, name: string): AssociationDeclaration | null {
    const found = typesIn(types).map((type) =>
      associationOf(this.#context.declared, fieldAt(this.#context, type, name)),
    );
    return (new Set(found).size === 1 && found[0]) || null;
  }

  /** A step cannot name a derived type. So a path needs a field to go back along such an association. */
  #adviceOnInverse(types: string): string {
    const { declared } = this.#context;
    const fields = [...declared.associations.values()].flatMap(({ type, field, fromType, inverse }) => {
      const other = declared.associations.get(inverse ?? '');
      if (field !== undefined || other === undefined || !isDerivedName(type) || !isOneOf(fromType, types)) return [];
      return `@association(of: "${other.field}") for ${associationTypeName(declared, other.type)}`;
    });
    return fields.length === 0 ? '' : `. To go backwards, declare a field with ${fields.join(', or with ')}`;
  }

  /** The other direction of an association may have no field. A step can name its type instead. */
  #stepAt(types: string, name: string): AssociationDeclaration | null {
    const association = typeNamed(this.#context.declared.associations, name);
    const startsHere = association && typesIn(types).every((type) => isOneOf(association.fromType, type));
    return this.associationAt(types, name) ?? (startsHere ? association : null);
  }
}

/** Splits a text at the spaces that are outside of all parentheses. */
function wordsIn(text: string): readonly string[] {
  const words = [''];
  let depth = 0;
  for (const [token] of text.trim().matchAll(tokenPattern)) {
    depth += Number(token === '(') - Number(token === ')');
    words.push(depth === 0 && token.trim() === '' ? '' : `${words.pop()}${token}`);
  }
  return words;
}
