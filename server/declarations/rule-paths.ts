/** Reads the paths of `@access` and `@deny`, such as `club.members` and `mayRead(channel)`. */
import type { ObjectTypeDefinitionNode } from 'graphql';
import { isOneOf, typesIn, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import { goesOnAfterList, type Clause, type SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { entityTypeName, typeNamed } from '#server/graph/schema-names.ts';
import { directiveOf, directiveText } from './type-nodes.ts';

/** What the readers of rules know of the schema. */
export interface RuleContext {
  /** With the stored names. */
  readonly declared: Pick<Declarations, 'entities' | 'associations'>;
  readonly objects: ReadonlyMap<string, ObjectTypeDefinitionNode>;
  readonly subject: SubjectProperty | null;
}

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
}

/** Stands for all who have a right to the entity at the end of a path. */
export interface Inheritance extends Route {
  readonly right: 'read' | 'update' | 'delete';
  /** As the SDL states it. */
  readonly path: string;
}

export interface StatedPath extends Pick<Clause, 'isFromTarget' | 'steps'> {
  readonly inherits?: Inheritance;
}

/** The longest path. Each step is a look-up, for which the next one has to wait. */
export const stepsMax = 5;

/** In a path, the name for the other end of an association. */
const target = 'target';
const inheritedRights: ReadonlyMap<string, Inheritance['right']> = new Map([
  ['mayRead', 'read'],
  ['mayUpdate', 'update'],
  ['mayDelete', 'delete'],
]);

export class RulePaths {
  readonly #options: RuleContext;

  constructor(options: RuleContext) {
    this.#options = options;
  }

  /** Returns an error message if the path is invalid. */
  read(text: string, ends: Ends, isDenial: boolean): StatedPath | string {
    if (text === 'everybody' && this.associationAt(ends.type, text) === null)
      return { isFromTarget: false, steps: null };
    if (!text.includes('(')) return this.#toSubject(text, ends, isDenial);
    const [, name = '', path = ''] = /^(\w+)\(([\w.]+)\)$/.exec(text) ?? [];
    const right = inheritedRights.get(name);
    if (right === undefined) return 'is none of mayRead(PATH), mayUpdate(PATH) and mayDelete(PATH)';
    if (isDenial) return 'can only grant: as a denial, it would let another grant take a right away';
    const route = this.#route(path, ends);
    return typeof route === 'string'
      ? route
      : { isFromTarget: false, steps: null, inherits: { ...route, right, path } };
  }

  #toSubject(text: string, ends: Ends, isDenial: boolean): StatedPath | string {
    const { declared, subject } = this.#options;
    if (subject === null)
      return 'needs to know whom a token stands for: mark one property with @subject, such as handle: String! @subject';
    const route = this.#route(text, ends);
    if (typeof route === 'string') return route;
    const steps = route.associations.map(({ type, single }) => ({ type, single }));
    if (!isOneOf(route.toType, subject.type)) {
      const advice = isDenial || steps.length === 0 ? '' : `: for all who may read it, write "mayRead(${text})"`;
      return `leads to a ${entityTypeName(declared, route.toType)}, and tokens stand for a ${entityTypeName(declared, subject.type)}${advice}`;
    }
    if (isDenial && goesOnAfterList({ steps }))
      return 'goes on after a list, of which only a part is followed: a denial must miss nobody';
    return { isFromTarget: route.isFromTarget, steps };
  }

  #route(text: string, { type, other }: Ends): Route | string {
    const isFromTarget = other !== null && (text === target || text.startsWith(`${target}.`));
    const names = (isFromTarget ? text.slice(target.length + 1) : text === 'self' ? '' : text).split('.');
    const associations: AssociationDeclaration[] = [];
    let toType = isFromTarget ? other : type;
    for (const name of names[0] === '' ? [] : names) {
      const association = this.associationAt(toType, name) ?? this.#inverseAt(toType, name);
      if (association === null)
        return `leads nowhere: ${entityTypeName(this.#options.declared, toType)} has no association ${name}`;
      associations.push(association);
      toType = association.toType;
    }
    if (associations.length > stepsMax) return `has ${associations.length} steps; at most ${stepsMax} are followed`;
    return { isFromTarget, associations, toType };
  }

  /** `types`: if there are several, the fields of all of them must be the same association. */
  associationAt(types: string, name: string): AssociationDeclaration | null {
    const { declared, objects } = this.#options;
    const found = typesIn(types).map((type) => {
      const field = objects.get(entityTypeName(declared, type))?.fields?.find((each) => each.name.value === name);
      return field && directiveText(directiveOf(field, 'association'), 'type');
    });
    const [association, ...others] = new Set(found);
    return (others.length === 0 && association && typeNamed(declared.associations, association)) || null;
  }

  /** The other direction of an association may have no field. A step can name its type instead. */
  #inverseAt(types: string, name: string): AssociationDeclaration | null {
    const association = typeNamed(this.#options.declared.associations, name);
    return association !== undefined && typesIn(types).every((type) => isOneOf(association.fromType, type))
      ? association
      : null;
  }
}
