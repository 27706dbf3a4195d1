/** Says why a grant or a denial holds or fails. It decides nothing: it asks the evaluator about the clause and its parts, and reads the graph to name them. */
import { allOf, waitFor, type Waiting } from '#server/gateway/context/maybe-promise.ts';
import { ScannedReader, type RuleReader } from '#server/gateway/rules/scanned-reader.ts';
import { declaredAssociation, type Declarations } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { nameOf } from '#server/graph/evaluation/refusal.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { AssociatedCondition, Condition, Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import { entityTimes, formsOf } from '#server/graph/query/property-indexes.ts';
import { followedMax, type AccessStep, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { hasConfirmedEmail } from '#server/graph/rules/callers.ts';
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

export class ClauseExplainer {
  readonly #reader: RuleReader;
  readonly #declarations: Declarations;
  readonly #conditions: RuleConditions;
  readonly #scanned: ScannedReader;

  constructor(reader: RuleReader, declarations: Declarations, conditions: RuleConditions) {
    this.#reader = reader;
    this.#declarations = declarations;
    this.#conditions = conditions;
    this.#scanned = new ScannedReader(reader, declarations);
  }

  /** All clauses of a rule. The denial that a deletion adds is left out unless it holds. */
  *ofRule(rule: Rule, entity: Entity): Waiting<ExplainedClause[]> {
    const { grants, denials } = this.#conditions.inForce(rule);
    const explained: ExplainedClause[] = [];
    for (const clause of [...(grants ?? rule.openedBy ?? []), ...denials]) {
      const holds = yield* this.#meets(entity, this.#conditions.ofClause(clause));
      if (clause.isOfDeletion && !holds) continue;
      explained.push({
        isDenial: denials.includes(clause),
        text: clause.isOfDeletion ? 'everybody, during a deletion' : clause.text,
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
    const { origins = [], provisos = [], steps, where } = clause;
    const details = origins.map((origin) => `inherited from ${located(origin)}`);
    if (steps !== null) details.push(...(yield* this.#ofPath(steps, entity)));
    if (where.length > 0)
      details.push(verdict('the condition', yield* this.#meets(entity, where), yield* this.#facts(entity, where)));
    details.push(...(yield* this.#ofCaller(clause)));
    for (const proviso of provisos) details.push(...(yield* this.#ofProviso(proviso, entity)));
    return details;
  }

  /** The clauses by which a proviso fails. */
  *#ofProviso(proviso: Rule, entity: Entity): Waiting<string[]> {
    if (yield* this.#meets(entity, this.#conditions.ofRule(proviso))) return [];
    const clauses = yield* this.ofRule(proviso, entity);
    const denials = clauses.filter(({ isDenial, holds }) => isDenial && holds);
    const deciding = denials.length > 0 ? denials : clauses.filter(({ isDenial }) => !isDenial);
    return ['an inherited rule refuses:', ...indented(deciding.flatMap(linesOf))];
  }

  *#ofCaller(clause: Clause): Waiting<string[]> {
    const { caller } = clause;
    if (caller === undefined) return [];
    const told = (...facts: string[]) => [
      verdict('the condition on the caller', this.#conditions.concernsClient(clause), facts),
    ];
    const person = yield* this.person();
    if (person === null) return told('the client has no entity');
    if (person.deletingKey !== null) return told('the person is being deleted');
    const ofEmail = caller.hasConfirmedEmail === null ? [] : [`hasConfirmedEmail is ${hasConfirmedEmail(person)}`];
    return told(...ofEmail, ...(yield* this.#facts(person, caller.where)));
  }

  *person(): Waiting<Entity | null> {
    const { subject } = this.#conditions;
    return subject === null ? null : yield* waitFor(this.#reader.entity(subject));
  }

  *#ofPath(steps: readonly AccessStep[], start: Entity): Waiting<string[]> {
    const person = yield* this.person();
    if (person === null) return ['no path leads to a client without an entity'];
    const holds = yield* this.#leadsToPerson(steps, start);
    if (steps.length === 0) return [`the entity is ${holds ? '' : 'not '}${this.nameOf(person)}`];
    return yield* holds ? this.#oneWay(steps, start, person) : this.#allWays(steps, [start], person);
  }

  /** For a path that holds. */
  *#oneWay([step, ...rest]: readonly AccessStep[], from: Entity, person: Entity): Waiting<string[]> {
    if (step === undefined) return [];
    const ends = rest.length === 0 ? [person] : (yield* this.#follow(step, [from], followedMax)).ends;
    for (const end of ends)
      if ((yield* this.#meets(end, step.where ?? [])) && (yield* this.#leadsToPerson(rest, end)))
        return [`${this.#fieldOf(step)} leads to ${this.nameOf(end)}`, ...(yield* this.#oneWay(rest, end, person))];
    return [];
  }

  /** For a path that fails. */
  *#allWays([step, ...rest]: readonly AccessStep[], from: readonly Entity[], person: Entity): Waiting<string[]> {
    if (step === undefined || from.length === 0) return [];
    const [field, isLast] = [this.#fieldOf(step), rest.length === 0];
    const { ends, isCut } = yield* this.#follow(step, from, isLast ? namedMax : followedMax);
    if (ends.length === 0) return [`${field} leads nowhere`];
    const names = ends.slice(0, namedMax).map((end) => this.nameOf(end));
    const more = isCut || ends.length > namedMax ? ' and others' : '';
    const missed = isLast && ends.every(({ id }) => id !== person.id) ? `, not to ${this.nameOf(person)}` : '';
    const lines = [`${field} leads to ${names.join(', ')}${more}${missed}`];
    if (isCut && !isLast) lines.push(`only the newest ${followedMax} entries of ${field} are followed`);
    const { where = [] } = step;
    const passes = yield* waitFor(allOf(ends.map((end) => this.#scanned.meets(end, where))));
    for (const end of ends.filter((_, at) => !passes[at]).slice(0, namedMax))
      lines.push(verdict(`the step to ${this.nameOf(end)}`, false, yield* this.#facts(end, where)));
    const passing = ends.filter((_, at) => passes[at]);
    return [...lines, ...(yield* this.#allWays(rest, passing, person))];
  }

  /** The newest entries of the lists of these entities. `isCut`: a list has more. */
  *#follow({ type, single }: AccessStep, from: readonly Entity[], listedMax: number) {
    const length = single ? 1 : listedMax;
    const lists = yield* waitFor(allOf(from.map(({ id }) => this.#reader.list(id, type, length + 1))));
    const ids = new Set<EntityId>(lists.flatMap(({ edges }) => edges.slice(0, length).map(({ to }) => to)));
    const ends = yield* waitFor(allOf([...ids].map((id) => this.#reader.entity(id))));
    return {
      ends: ends.filter((end) => end !== null),
      isCut: !single && lists.some(({ edges }) => edges.length > length),
    };
  }

  #leadsToPerson(steps: readonly AccessStep[], from: Entity): Waiting<boolean> {
    return this.#meets(from, this.#conditions.ofClause({ text: '', isFromTarget: false, steps, where: [] }));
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
      case 'deleting':
        return entity.deletingKey === null ? [] : [`${it} is being deleted`];
      // Rules cannot state these.
      case 'ids':
      case 'time':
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
    const step = declaredAssociation(this.#declarations, condition.association);
    const path = [...before, this.#fieldOf(step)];
    const field = path.join('.');
    if (!step.single) {
      // `every` looks for an entry that does not match.
      const entry = condition.where[0]?.kind === 'not' ? 'entry that the condition excludes' : 'entry that matches';
      return [`${field} has ${(yield* this.#meets(entity, [condition])) ? 'an' : 'no'} ${entry}`];
    }
    const [end] = (yield* this.#follow(step, [entity], 1)).ends;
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

  #fieldOf({ type }: AccessStep): string {
    return associationName(declaredAssociation(this.#declarations, type));
  }

  *#meets(entity: Entity, where: Conditions): Waiting<boolean> {
    return yield* waitFor(this.#scanned.meets(entity, where));
  }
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
