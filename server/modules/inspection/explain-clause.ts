/** Says why a grant or a denial holds or fails. It decides nothing: it asks the evaluator about the clause and its parts, and reads the graph to name them. */
import { allOf, waitFor, type Waiting } from '#server/gateway/context/maybe-promise.ts';
import type { Actor } from '#server/gateway/rules/actors.ts';
import { ScannedReader, type RuleReader } from '#server/gateway/rules/scanned-reader.ts';
import { declaredAssociation, type Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { nameOf } from '#server/graph/evaluation/refusal.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type { AssociatedCondition, Condition, Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import { entityTimes, formsOf } from '#server/graph/query/property-indexes.ts';
import { reverseLookup } from '#server/graph/query/reverse-lookup.ts';
import type { Clause, Rule } from '#server/graph/rules/access-rules.ts';
import { isAboutCaller, namesClient } from '#server/graph/rules/client-conditions.ts';
import { hasConfirmedEmail } from '#server/graph/rules/callers.ts';
import { repetitionsMax } from '#server/graph/rules/repeated-steps.ts';
import type { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { associationName, entityTypeName, propertyName, shownValue, valueIn } from '#server/graph/schema-names.ts';

export interface ExplainedClause {
  readonly isDenial: boolean;
  readonly text: string;
  readonly location: string | null;
  readonly holds: boolean;
  readonly details: readonly string[];
}

/** The most entities that are named for one step of a path. */
const namedMax = 3;
/** The most entities that are read, from either end, to find those that are worth naming. */
const searchedMax = 2_000;
const beyondBound = `goes on beyond ${repetitionsMax} steps, where a denial always holds`;

export class ClauseExplainer {
  /** Whether the client is not signed in. One who is signed in may lack an entity too. */
  readonly #isVisitor: boolean;
  readonly #reader: RuleReader;
  readonly #declarations: Declarations;
  readonly #conditions: RuleConditions;
  readonly #scanned: ScannedReader;

  constructor(
    reader: RuleReader,
    declarations: Declarations,
    conditions: RuleConditions,
    actor: Pick<Actor, 'subject'>,
  ) {
    this.#isVisitor = actor.subject === null;
    this.#reader = reader;
    this.#declarations = declarations;
    this.#conditions = conditions;
    this.#scanned = new ScannedReader(reader, declarations);
  }

  /** All clauses of a rule. */
  *ofRule(rule: Rule, entity: Entity): Waiting<ExplainedClause[]> {
    const { grants, denials } = rule;
    const explained: ExplainedClause[] = [];
    for (const clause of [...(grants ?? rule.openedBy ?? []), ...denials]) {
      const holds = yield* waitFor(this.#scanned.meets(entity, this.#conditions.ofClause(clause)));
      explained.push({
        isDenial: denials.includes(clause),
        text: clause.text,
        location: clause.location ?? null,
        holds,
        details: yield* this.#detailsOf(clause, entity),
      });
    }
    return explained;
  }

  /** By its key, if it has one. */
  nameOf(entity: Entity): string {
    const { key, properties } = this.#declarations.entities.get(entity.type) ?? {};
    const property = properties?.get(key ?? '');
    const value = property && valueIn(property, entity.properties);
    if (value === undefined) return nameOf(this.#declarations, entity);
    return `${entityTypeName(this.#declarations, entity.type)} ${JSON.stringify(value)}`;
  }

  *#detailsOf(clause: Clause, entity: Entity): Waiting<string[]> {
    const { origins = [], exceptions = [] } = clause;
    const own = clause.where.slice(0, clause.where.length - exceptions.length);
    const [paths, others] = [own.filter(isPath), own.filter((each) => !isPath(each))];
    const details = origins.map((origin) => `inherited from ${located(origin)}`);
    for (const path of paths) details.push(...(yield* this.#ofPath(path, entity)));
    if (others.length > 0)
      details.push(verdict('the condition', yield* this.#meets(entity, others), yield* this.#facts(entity, others)));
    details.push(...(yield* this.#ofCaller(clause)));
    const denials = yield* this.ofRule({ grants: null, denials: exceptions }, entity);
    const refusing = denials.filter(({ holds }) => holds).flatMap(linesOf);
    return refusing.length === 0 ? details : [...details, 'an inherited rule refuses:', ...indented(refusing)];
  }

  *#ofCaller(clause: Clause): Waiting<string[]> {
    const { caller } = clause;
    if (caller === undefined) return [];
    const told = (...facts: string[]) => [
      verdict('the condition on the caller', this.#conditions.concernsClient(clause), facts),
    ];
    const person = yield* this.person();
    if (person === null) return told(`${this.#isVisitor ? 'a visitor' : 'the client'} has no entity`);
    const ofEmail =
      caller.hasConfirmedEmail === null
        ? []
        : [`hasConfirmedEmail is ${hasConfirmedEmail(this.#declarations, person)}`];
    return told(...ofEmail, ...(yield* this.#facts(person, caller.where)));
  }

  get #stranger(): string {
    return this.#isVisitor ? 'a visitor' : 'a client without an entity';
  }

  /** Why a client without an entity is refused a change that the rules would allow. */
  get changesNothing(): string {
    return `${this.#isVisitor ? 'Visitors' : 'A client without an entity'} may change nothing.`;
  }

  *person(): Waiting<Entity | null> {
    const { subject } = this.#conditions;
    return subject === null ? null : yield* waitFor(this.#reader.entity(subject));
  }

  *#ofPath(path: Condition, start: Entity): Waiting<string[]> {
    const person = yield* this.person();
    if (person === null)
      return [(yield* this.#meets(start, [path])) ? `the path ${beyondBound}` : `no path leads to ${this.#stranger}`];
    if (path.kind === 'associated') return yield* this.#ofStep(path, [start], person);
    return [`the entity is ${start.id === person.id ? '' : 'not '}${this.nameOf(person)}`];
  }

  /** Names the entities to which a step leads, and goes on from there. */
  *#ofStep(step: AssociatedCondition, from: readonly Entity[], person: Entity): Waiting<string[]> {
    const field = this.#fieldOf(step);
    const next = step.where.find(isPath);
    if (next?.kind === 'any') return yield* this.#ofRepeated(step, next, from, person);
    const closest = yield* this.#closestEnds(step, from);
    const ends = closest.length > 0 ? closest : yield* this.#follow(step, from, namedMax + 1);
    if (ends.length === 0) return [`${field} leads nowhere`];
    const named = ends.slice(0, namedMax);
    const more = ends.length > namedMax ? ' and others' : '';
    const isMissed = next?.kind === 'ids' && ends.every(({ id }) => id !== person.id);
    const names = named.map((end) => this.nameOf(end)).join(', ');
    const lines = [`${field} leads to ${names}${more}${isMissed ? `, not to ${this.nameOf(person)}` : ''}`];
    const others = step.where.filter((each) => each !== next && !isAboutEdge(each));
    const passing = yield* this.#meeting(named, others);
    for (const end of named.filter((each) => !passing.includes(each)))
      lines.push(verdict(`the step to ${this.nameOf(end)}`, false, yield* this.#facts(end, others)));
    if (next?.kind !== 'associated' || passing.length === 0) return lines;
    return [...lines, ...(yield* this.#ofStep(next, passing, person))];
  }

  /** After a repeated step, a path either goes on or takes the step again. Explains the way that holds, or else both. */
  *#ofRepeated(
    step: AssociatedCondition,
    ways: Alternatives,
    from: readonly Entity[],
    person: Entity,
  ): Waiting<string[]> {
    const others = step.where.filter((each) => each !== ways);
    const lines: string[] = [];
    for (const way of ways.of) {
      const chosen = { ...step, where: [...way, ...others] };
      const holds = (yield* this.#meeting(from, [chosen])).length > 0;
      if (way.some(isBeyondBound)) {
        if (holds) return [`${this.#fieldOf(step)} ${beyondBound}`];
        continue;
      }
      const own = yield* this.#ofStep(chosen, from, person);
      if (holds) return own;
      lines.push(...own.slice(own[0] === lines[0] ? 1 : 0));
    }
    return lines;
  }

  /** One end of the step by which it holds. Otherwise those that lead to the person but fail a condition, such as their membership with another role. */
  *#closestEnds(step: AssociatedCondition, from: readonly Entity[]): Waiting<readonly Entity[]> {
    const path = barePath(step.where);
    const source = { graph: this.#scanned, parameters: undefined };
    const goBack = () => reverseLookup(this.#conditions.ofStated(path), source, searchedMax);
    const found = step.newest === 1 ? null : yield* waitFor(this.#scanned.decide(goBack, null));
    const edges = from.flatMap(
      ({ id }) => found?.map((to) => this.#reader.association(id, step.association, to)) ?? [],
    );
    const ends = yield* found === null
      ? this.#follow(step, from, searchedMax)
      : this.#endsOf(yield* waitFor(allOf(edges)));
    const leading = yield* this.#meeting(ends, path);
    const holding = yield* this.#meeting(leading, step.where);
    return holding.length > 0 ? holding.slice(0, 1) : leading;
  }

  /** The newest entries of the lists of these entities. */
  *#follow(step: AssociatedCondition, from: readonly Entity[], listedMax: number): Waiting<readonly Entity[]> {
    const length = step.newest ?? listedMax;
    const lists = yield* waitFor(allOf(from.map(({ id }) => this.#reader.list(id, step.association, length))));
    return yield* this.#endsOf(lists.flatMap(({ edges }) => edges.slice(0, length)));
  }

  *#endsOf(edges: readonly (Association | null)[]): Waiting<readonly Entity[]> {
    const ids = new Set(edges.flatMap((edge) => edge?.to ?? []));
    const ends = yield* waitFor(allOf([...ids].map((id) => this.#reader.entity(id))));
    return ends.filter((end) => end !== null);
  }

  /** The facts that decide conditions: those of the first one that fails, or else of all. `path`: the fields that have led to the entity. */
  *#facts(entity: Entity, where: Conditions, path: readonly string[] = []): Waiting<string[]> {
    const all: string[] = [];
    for (const condition of where) {
      const holds = yield* this.#meets(entity, [condition]);
      const facts = yield* this.#factsOfOne(entity, condition, path);
      if (!holds) return facts;
      all.push(...facts);
    }
    return all;
  }

  *#factsOfOne(entity: Entity, condition: Condition, path: readonly string[]): Waiting<string[]> {
    const it = path.join('.') || 'it';
    switch (condition.kind) {
      case 'value':
        return [[...path, this.#factOfProperty(entity, condition)].join('.')];
      case 'not':
        return yield* this.#facts(entity, condition.where, path);
      case 'any':
        return yield* this.#factsOfAny(entity, condition.of, path);
      case 'associated':
        return yield* this.#factsOfAssociation(entity, condition, path);
      case 'type':
        return [`${it} is ${this.nameOf(entity)}`];
      case 'ids':
        if (!isAboutCaller(condition)) return [`${it} is ${this.nameOf(entity)}`];
        return yield* this.#ofCaller({ text: '', where: [], caller: condition.caller });
      // Rules cannot state these.
      case 'deleting':
      case 'time':
      case 'words':
        return [];
    }
  }

  *#factsOfAny(entity: Entity, alternatives: readonly Conditions[], path: readonly string[]): Waiting<string[]> {
    const all: string[] = [];
    for (const where of alternatives) {
      const facts = yield* this.#facts(entity, where, path);
      if (yield* this.#meets(entity, where)) return facts;
      all.push(...facts);
    }
    return all;
  }

  *#factsOfAssociation(entity: Entity, condition: AssociatedCondition, before: readonly string[]): Waiting<string[]> {
    const path = [...before, this.#fieldOf(condition)];
    const field = path.join('.');
    if (condition.newest !== 1) {
      // `every` looks for an entry that does not match.
      const entry = condition.where[0]?.kind === 'not' ? 'entry that the condition excludes' : 'entry that matches';
      return [`${field} has ${(yield* this.#meets(entity, [condition])) ? 'an' : 'no'} ${entry}`];
    }
    const [end] = yield* this.#follow(condition, [entity], 1);
    if (end === undefined) return [`${field} leads nowhere`];
    const facts = yield* this.#facts(end, condition.where, path);
    return facts.length > 0 ? facts : [`${field} is ${this.nameOf(end)}`];
  }

  #factOfProperty(entity: Entity, { property: index }: IndexCondition): string {
    const declared = this.#declarations.entities.get(entity.type)?.properties.values();
    const property = declared?.find((each) => formsOf(each).some(({ key }) => key === index));
    if (property === undefined) {
      const time = index === entityTimes.createdAt.name ? 'createdAt' : 'updatedAt';
      return `${time} is ${new Date(entity[time]).toISOString()}`;
    }
    const value = valueIn(property, entity.properties) ?? property.defaultValue ?? null;
    return `${propertyName(property)} is ${JSON.stringify(shownValue(property, value))}`;
  }

  #fieldOf({ association }: AssociatedCondition): string {
    return associationName(declaredAssociation(this.#declarations, association));
  }

  *#meets(entity: Entity, where: Conditions): Waiting<boolean> {
    return (yield* this.#meeting([entity], where)).length > 0;
  }

  *#meeting(entities: readonly Entity[], stated: Conditions): Waiting<readonly Entity[]> {
    const where = this.#conditions.ofStated(stated);
    const areMet = yield* waitFor(allOf(entities.map((entity) => this.#scanned.meets(entity, where))));
    return entities.filter((_, position) => areMet[position]);
  }
}

type Alternatives = Extract<Condition, { readonly kind: 'any' }>;

function isRepetition(condition: Condition): condition is AssociatedCondition {
  return condition.kind === 'associated' && condition.repetition !== undefined;
}

function isBeyondBound(condition: Condition): boolean {
  return isRepetition(condition) && condition.repetition === repetitionsMax + 1;
}

/** Whether the condition follows one chain of associations to the client. A step may be repeated. */
function isPath(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.flat().some(isRepetition) && condition.of.flat().some(isPath);
  return condition.kind === 'associated' ? condition.where.some(isPath) : namesClient(condition);
}

/** The first path among the conditions, without the conditions of its steps. */
function barePath(where: Conditions): Conditions {
  const paths = where.filter(isPath).slice(0, 1);
  return paths.map((path) => (path.kind === 'associated' ? { ...path, where: barePath(path.where) } : path));
}

export function linesOf(clause: ExplainedClause): string[] {
  const { isDenial, holds, details } = clause;
  return [verdict(isDenial ? 'denial' : 'grant', holds, [located(clause)]), ...indented(details)];
}

export function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}

function verdict(what: string, holds: boolean, facts: readonly string[]): string {
  return `${what} ${holds ? 'holds' : 'fails'}${facts.length > 0 ? ': ' : ''}${[...new Set(facts)].join(', ')}`;
}

function located({ text, location }: { readonly text: string; readonly location?: string | null }): string {
  return location ? `${text} (${location})` : text;
}
