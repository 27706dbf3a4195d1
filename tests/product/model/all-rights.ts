/** Lists every right that each person and a visitor have to a graph, and compares two such lists. */
import { fieldOf, namedRightsOf, ruleOf, shades, type Field, type Property, type Rule, type Statement } from './app.ts';
import { remove } from './deletions.ts';
import { Graph, type Actor, type Entity } from './graph.ts';
import { withInherited } from './inheritance.ts';
import { ownersOf, rightsOf } from './rights.ts';

/** How a right is decided for one person at one entity or association. */
interface Decision {
  readonly holds: boolean;
  /** What its own rule says, whatever other rights it needs. */
  readonly byOwnRule: boolean;
  /** The ends of an association that somebody must be able to update, since it has no grants. */
  readonly owners?: string;
  /** It shows or changes nothing that is stored, or it is the right of somebody who has not signed up yet. */
  readonly isVoid?: boolean;
}

interface Decisions {
  /** Its statements, each with all that it inherits. */
  readonly grants: readonly Statement[];
  readonly denials: readonly Statement[];
  readonly cases: ReadonlyMap<string, Decision>;
}

/** By names such as `read Tool`, `write Tool.size`, `add Tool.toolFans` and `delete Loan.loanParent`. */
export type Rights = ReadonlyMap<string, Decisions>;

type Cases = Iterable<readonly [string, Decision]>;
type Listed = Iterable<readonly [name: string, rule: Rule, cases: Cases]>;

/** `handles`: those of all stored people, whether or not the schema still finds them. */
export function allRights(graph: Graph, handles: readonly string[]): Rights {
  const asker = new Asker(graph, handles);
  const { types, fields, throughs, call } = graph.app;
  const listed: Listed = [
    ...types.flatMap(({ name, properties }) => [
      ...asker.ofType(name),
      ...properties.flatMap((property) => [...asker.ofProperty(name, property)]),
    ]),
    ...fields.flatMap((field) => [...asker.ofField(field)]),
    ...throughs.map(({ type, name, read }) => [`read ${type}.${name}`, read, asker.reading(type, read)] as const),
    ['call Mutation.callUnderRule', call, asker.calling()],
  ];
  const stated = (rule: Rule, isDenial: boolean): readonly Statement[] =>
    withInherited(
      graph.app,
      rule?.filter((each) => (each.isDenial === true) === isDenial),
    );
  return new Map(
    [...listed].map(([name, rule, cases]) => [
      name,
      { grants: stated(rule, false), denials: stated(rule, true), cases: new Map(cases) },
    ]),
  );
}

const newcomer = 'a newcomer';

class Asker {
  readonly #graph: Graph;
  readonly #actors: readonly Exclude<Actor, 'operator'>[];
  readonly #visible: ReadonlyMap<Actor, ReadonlySet<Entity>>;
  /** The entities that no `RESTRICT` keeps. */
  readonly #free: ReadonlySet<Entity>;

  constructor(stored: Graph, handles: readonly string[]) {
    const graph = stored.under(stored.app);
    const values = { handle: newcomer };
    graph.entities.set(newcomer, { tag: newcomer, type: graph.app.person, values, ends: {}, ranks: {} });
    this.#graph = graph;
    this.#free = new Set(graph.all().filter((entity) => isFree(graph, entity)));
    this.#actors = [null, ...handles, newcomer].map((handle) => ({ handle }));
    this.#visible = new Map(
      this.#actors.map((actor) => [actor, new Set(graph.all().filter((each) => graph.may(actor, 'read', each)))]),
    );
  }

  *ofType(type: string): Listed {
    const graph = this.#graph;
    // A stored entity stands for one that somebody might create.
    for (const right of ['read', 'create', 'update', 'delete'] as const) {
      const cases = this.#each(type, (actor, entity) => {
        const byOwnRule = graph.may(actor, right, entity);
        const isChange = right === 'update' || right === 'delete';
        return { byOwnRule, holds: isChange ? rightsOf(graph, actor)[right](entity) : byOwnRule };
      });
      yield [`${right} ${type}`, ruleOf(graph.app, type, right), cases];
    }
    yield [
      `read ${type}.properties`,
      [],
      this.reading(type, graph.app.hasRules ? [{ paths: [] }] : undefined, () => true),
    ];
    yield [`after ${type}`, [], shades.flatMap((shade) => this.#updating(type, shade))];
    for (const right of namedRightsOf(graph.app, type))
      yield [`may ${type}.${right}`, [], this.#each(type, (actor, entity) => decided(graph.has(actor, right, entity)))];
  }

  *ofProperty(type: string, { name, read, write, computed }: Property): Listed {
    const graph = this.#graph;
    yield [`read ${type}.${name}`, read, this.reading(type, read, (entity) => graph.value(entity, name) === null)];
    if (computed) return yield [`reveal ${type}.${name}`, [], this.#revealing(type, read, computed)];
    const writing = this.#each(type, (actor, entity) => {
      const byOwnRule = graph.allows(actor, write, entity);
      const byUpdate = graph.allows(actor, read, entity) && rightsOf(graph, actor).update(entity);
      return { byOwnRule, holds: byOwnRule && (byUpdate || graph.may(actor, 'create', entity)), isVoid: !byUpdate };
    });
    yield [`write ${type}.${name}`, write, writing];
  }

  reading(type: string, rule: Rule, isVoid: (entity: Entity) => boolean = () => false): Cases {
    return this.#each(type, (actor, entity) => {
      const byOwnRule = this.#graph.allows(actor, rule, entity);
      return { byOwnRule, holds: byOwnRule && this.#sees(actor, entity), isVoid: isVoid(entity) };
    });
  }

  calling(): Cases {
    return this.#everybody('in a call', (actor) => decided(this.#graph.mayCall(actor)));
  }

  /** Both ends of an association list its rights. */
  *ofField(field: Field): Listed {
    const graph = this.#graph;
    const { type, name, to } = field;
    const inverse = fieldOf(graph.app, field.inverse);
    const stored = (from: Entity): readonly Entity[] => graph.ends(from, name);
    if (field.isUndeclared) return;
    yield [`delete ${type}.${name}`, [], this.#deleting(field, field.onDelete === 'CASCADE')];
    yield [`release ${type}.${name}`, [], this.#deleting(field, field.onDelete !== 'RESTRICT')];
    const reading = this.#pairs(type, stored, (actor, from, end) => {
      const byOwnRule = graph.shows(actor, from, name, end);
      return { byOwnRule, holds: byOwnRule && this.#sees(actor, from) && this.#sees(actor, end) };
    });
    yield [`read ${type}.${name}`, field.read ?? inverse.read, reading];
    for (const how of ['add', 'remove'] as const) {
      const rule = field[how] ?? inverse[how];
      const hasGrants = rule?.some(({ isDenial }) => !isDenial) === true;
      // Where it has no grants, a grant to everybody leaves only what its denials say.
      const open = { [how]: [...(rule ?? []), { paths: ['everybody'] }] };
      const stating = field[how] || !inverse[how] ? field : inverse;
      const fields = graph.app.fields.map((each) => (each === stating && !hasGrants ? { ...each, ...open } : each));
      const ofOwnRule = graph.under({ ...graph.app, fields });
      const cases = this.#pairs(type, how === 'add' ? () => this.#all(to) : stored, (actor, from, end) => {
        const byOwnRule = rightsOf(ofOwnRule, actor).link(how, from, name, end);
        const sees = this.#sees(actor, from) && this.#sees(actor, end);
        const holds = byOwnRule && (sees || how === 'remove') && rightsOf(graph, actor).link(how, from, name, end);
        const owners = hasGrants ? '' : ownersOf(field, inverse, [from.tag, end.tag]).join();
        return { byOwnRule, holds, owners, isVoid: !sees || from === end };
      });
      yield [`${how} ${type}.${name}`, rule, cases];
    }
  }

  /** Who deletes an end, and so deletes the entity or takes that end from it. `isOpen`: `onDelete` lets that happen. */
  #deleting({ type, name, onDelete }: Field, isOpen: boolean): Cases {
    const graph = this.#graph;
    const endsOf = (from: Entity): readonly Entity[] => graph.storedEnds(from, name);
    return this.#pairs(type, endsOf, (actor, from, end) => {
      const holds = isOpen && rightsOf(graph, actor).delete(end);
      const isVoid = !holds || (onDelete === 'CASCADE' && rightsOf(graph, actor).delete(from)) || !this.#free.has(end);
      return { holds, byOwnRule: isOpen, isVoid };
    });
  }

  /** Who learns from a computed property of entries that are hidden from them. */
  #revealing(type: string, rule: Rule, { list }: NonNullable<Property['computed']>): Cases {
    const graph = this.#graph;
    return this.#each(type, (actor, entity) => {
      const isShown = (end: Entity): boolean => this.#sees(actor, end) && graph.shows(actor, entity, list, end);
      const holds = this.#sees(actor, entity) && graph.allows(actor, rule, entity);
      return { holds, byOwnRule: true, isVoid: graph.ends(entity, list).every(isShown) };
    });
  }

  /** The right to give an entity this shade. It differs from the right to update by what must hold afterwards. */
  #updating(type: string, shade: string): (readonly [string, Decision])[] {
    const graph = this.#graph;
    const cases = this.#each(type, (actor, entity) => {
      const after = graph.judgedAfter(graph);
      after.entities.set(entity.tag, { ...entity, values: { ...entity.values, shade } });
      const holds = rightsOf(graph, actor, after).update(entity);
      return { holds, byOwnRule: holds || !rightsOf(graph, actor).update(entity) };
    });
    return [...cases].map(([name, decision]) => [`${name} to ${shade}`, decision]);
  }

  #sees(actor: Actor, entity: Entity): boolean {
    return this.#visible.get(actor)?.has(entity) === true;
  }

  #all(type: string): readonly Entity[] {
    return this.#graph.all(type).filter(({ tag }) => tag !== newcomer);
  }

  *#everybody(where: string, decide: (actor: Actor) => Decision): Cases {
    for (const actor of this.#actors)
      yield [
        `${actor.handle ?? 'a visitor'} ${where}`,
        { ...decide(actor), ...(actor.handle === newcomer && { isVoid: true }) },
      ];
  }

  *#each(type: string, decide: (actor: Actor, entity: Entity) => Decision): Cases {
    for (const entity of this.#all(type)) yield* this.#everybody(`at ${entity.tag}`, (actor) => decide(actor, entity));
  }

  *#pairs(
    type: string,
    endsOf: (from: Entity) => readonly Entity[],
    decide: (actor: Actor, from: Entity, end: Entity) => Decision,
  ): Cases {
    for (const from of this.#all(type))
      for (const end of endsOf(from))
        yield* this.#everybody(`from ${from.tag} to ${end.tag}`, (actor) => decide(actor, from, end));
  }
}

function isFree({ app, entities }: Graph, { tag }: Entity): boolean {
  const copy = new Graph(app, entities);
  const entity = copy.entities.get(tag);
  return entity !== undefined && [...remove(copy, entity)].length === 0;
}

function decided(holds: boolean): Decision {
  return { holds, byOwnRule: holds };
}

/** From the strongest kind to the weakest. */
const gainKinds = ['by its own rule', 'to something new', 'by another right', 'void', 'void and new'] as const;

export interface Gain {
  readonly right: string;
  /** Who gains it where. */
  readonly example: string;
  readonly kind: (typeof gainKinds)[number];
}

/** One gain of each kind for each right. With the arguments swapped, these are the losses. */
export function gainsOf(before: Rights, after: Rights): Gain[] {
  return [...after].flatMap(([right, { cases }]) => {
    const former = before.get(right)?.cases;
    const gains = [...cases]
      .filter(([example, { holds }]) => holds && former?.get(example)?.holds !== true)
      .map(([example, now]) => ({ right, example, kind: kindOf(former?.get(example), now) }));
    return gainKinds.flatMap((kind) => gains.find((each) => each.kind === kind) ?? []);
  });
}

function kindOf(former: Decision | undefined, { isVoid, owners }: Decision): Gain['kind'] {
  if (former === undefined) return isVoid ? 'void and new' : 'to something new';
  if (isVoid) return 'void';
  return former.byOwnRule && former.owners === owners ? 'by another right' : 'by its own rule';
}
