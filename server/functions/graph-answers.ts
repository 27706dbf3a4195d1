/** Answers the requests of a function from the draft of its command, in the thread of the leader. */
import { storedCommand } from '#server/gateway/operation/operation-context.ts';
import { declaredAssociation, declaredEntity, idOfType } from '#server/gateway/resolvers/arguments.ts';
import { isComputed, notComputedYet } from '#server/graph/computed/progress.ts';
import { keySpaces, type Declarations } from '#server/graph/declarations.ts';
import { isDoomed } from '#server/graph/deletion/doomed.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { CallerRights, FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import { holdersOf, isFoundBy } from '#server/graph/evaluation/combination-holders.ts';
import { functionCallsOf } from '#server/graph/evaluation/graph-module.ts';
import { readEach } from '#server/graph/evaluation/graph-view.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { SelectedList } from '#server/graph/evaluation/selected-list.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { emailSubjectIn, peopleNamed } from '#server/graph/person-names.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import {
  entityTypeName,
  propertyName,
  shownProperties,
  toSchemaNames,
  valueIn,
  withoutUndeclared,
} from '#server/graph/schema-names.ts';
import { textIn } from '#server/graph/long-texts.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { askedCombination } from './asked-combination.ts';
import { askedList } from './asked-list.ts';
import { deletedEntity, withoutDeleted } from './deleted-entities.ts';
import { rightsHint } from './given-values.ts';
import { changeJob } from './job-changes.ts';
import type { Answers, AnswerValue, Asked, ListName, GraphRequest, SentEntity } from './messages.ts';
import type { Access } from './request-access.ts';
import { rightToChange, rightToEntity } from './right-answers.ts';

/** How many entities one message holds. The leader checks the time between messages, and an entity may have 16 kB. */
export const entitiesPerMessageMax = 100;
/** The most entities that `first` returns. */
const endsMax = 10_000;
/** The most entries that it passes for them, including those whose entities are deleted. */
const passedEndsMax = 2 * endsMax;
/** The stored long texts that the functions of one command may read. */
const loadedTextBytesMax = 16 * 1024 * 1024;

/** Throws Refusal, GraphError and KeysMissing. */
export function answerOf(request: GraphRequest, access: Access): AnswerValue {
  try {
    return findAnswer(request, access);
  } catch (error) {
    if (access.caller === null || !(error instanceof Refusal)) throw error;
    const { code, details, messageForSubjects } = error;
    // A missing entity gets the hint too, so that it looks like a hidden one.
    const mayBeOfRules = code === 'FORBIDDEN' || code === 'NOT_FOUND' || code === 'LIMIT_EXCEEDED';
    throw new Refusal(code, mayBeOfRules ? `${messageForSubjects}. ${rightsHint}` : messageForSubjects).about(details);
  }
}

/** The answer to a read that the function may never make, so it leaves no trace. Undefined: the function has to ask. */
export function earlyAnswerOf(request: GraphRequest, access: Access): AnswerValue | undefined {
  const { draft, progress } = access.context.now;
  const { awaited } = progress;
  // During a large deletion, a read can begin a walk or make the command wait.
  if (draft.deletions.length > 0 || draft.isDeleting) return undefined;
  try {
    return findAnswer(request, access);
  } catch {
    // If the function makes this read, it gets the error then, or waits for an index.
    progress.awaited = awaited;
    return undefined;
  }
}

function findAnswer(request: GraphRequest, access: Access): AnswerValue {
  const { context } = access;
  switch (request.kind) {
    case 'entity':
      return entityById(request, access);
    case 'unique':
      return entityByKey(request, access);
    case 'combination':
      return entityByCombination(request, access);
    case 'right':
      return rightToEntity(request, access);
    case 'trial':
      return rightToChange(request, access);
    case 'ends':
      return request.isDeleted ? endsOfDeleted(request, access) : endsOf(request, access);
    case 'count': {
      const { from, type, whole } = namedList(request, access);
      return selectedList(request, access)?.count() ?? whole.count(from, type);
    }
    case 'edge': {
      const { from, type, graph } = namedList(request, access);
      const edge = graph.association(from, type, decodeGlobalId(request.to).id);
      if (edge === null) return null;
      const declared = context.draft.declarations.associations.get(type)?.properties?.properties;
      return toSchemaNames(
        access.caller === null ? edge.properties : withoutUndeclared(edge.properties, declared),
        declared,
      );
    }
    case 'computed':
      context.followComputed();
      return computedValueOf(request, access);
    case 'text':
      return longTextOf(request, context);
    case 'job':
      changeJob(context, access.jobType, request);
      return null;
    case 'mutate':
      return mutate(request, access);
  }
}

/** An entity with the names of the schema, and without what the caller may not read. */
export function sentEntity(entity: Entity, declarations: Declarations, caller: CallerRights | null = null): SentEntity {
  const { id, type, properties, createdAt, updatedAt } = entity;
  const whole = {
    id: encodeGlobalId(type, id),
    type: entityTypeName(declarations, type),
    properties: toSchemaNames(properties, declarations.entities.get(type)?.properties),
    createdAt,
    updatedAt,
  };
  if (caller === null) return whole;
  if (!caller.graph().sees(entity)) return { ...whole, properties: {}, hidden: 'all' };
  const hidden = caller.graph().hiddenOf(entity).map(propertyName);
  if (hidden.length === 0) return { ...whole, hidden };
  const shown = Object.entries(whole.properties).filter(([name]) => !hidden.includes(name));
  return { ...whole, properties: Object.fromEntries(shown), hidden };
}

function sentAsDeleted(entity: Entity, declarations: Declarations): SentEntity {
  return { ...sentEntity(entity, declarations), isBefore: true, isDeleted: true };
}

/** The entity as it is sent to the function. Null if there is none, or the caller may not read it. */
function sentIfVisible(entity: Entity | null, { context, caller }: Access): SentEntity | null {
  const sent = entity && sentEntity(entity, context.draft.declarations, caller);
  return sent?.hidden === 'all' ? null : sent;
}

function entityById({ type: name, id, toleratesDeleted }: Asked<'entity'>, access: Access): SentEntity {
  const { draft, now } = access.context;
  const { declarations } = draft;
  const { type } = declaredEntity(declarations, name);
  const number = idOfType(id, type, 'id', declarations);
  const deleted = toleratesDeleted ? deletedEntity(access.context, number) : null;
  if (deleted?.type === type) return sentAsDeleted(deleted, declarations);
  const entity = now.entity(number);
  // A client can make up an id with this type and the number of another entity.
  const sent = entity?.type === type ? sentIfVisible(entity, access) : null;
  if (sent !== null) return sent;
  throw new Refusal('NOT_FOUND', `there is no ${name} ${id}`);
}

function entityByKey({ type: name, property, value }: Asked<'unique'>, access: Access): SentEntity | null {
  const { draft, now } = access.context;
  const declaration = declaredEntity(draft.declarations, name);
  const spaces = keySpaces(declaration).map(({ space, property: own }) => ({
    space,
    shown: declaration.properties.get(own)?.renamed ?? own,
  }));
  const found = spaces.find(({ shown }) => shown === property);
  if (found === undefined) {
    const names = spaces.map(({ shown }) => shown).join(', ') || 'nothing but its id';
    throw new Refusal('BAD_INPUT', `a ${name} is not found by ${property.toWellFormed()}, only by: ${names}`);
  }
  if (value === '') return null;
  const subject = emailSubjectIn(found.space, draft.declarations);
  const holders = (): readonly EntityId[] => {
    if (subject !== null) return peopleNamed(draft, value, subject).map(({ id }) => id);
    const spellings = spellingsOf(value);
    draft.need(spellings.map((key) => ({ kind: 'unique', type: found.space, key })));
    return spellings.flatMap((key) => draft.unique(found.space, key) ?? []);
  };
  const [id = null] = holders();
  const sent = id === null ? null : sentIfVisible(now.entity(id), access);
  return sent?.hidden?.includes(property) ? null : sent;
}

/** The caller must be able to read the entity, and each part of the combination. */
function entityByCombination({ type: name, values }: Asked<'combination'>, access: Access): SentEntity | null {
  const { caller, context, schema } = access;
  const asked = askedCombination(name, values, {
    known: schema.inputs.known,
    declarations: context.draft.declarations,
  });
  if (asked === null) return null;
  const { combination, parts } = asked;
  const found = holdersOf(context.now, combination, parts).find(
    (each) => !caller || isFoundBy(caller.graph(), combination, each),
  );
  return sentIfVisible(found ?? null, access);
}

/** The ids of the last list that was read. Its pages are asked for one right after the other. */
const lastList = oncePer<FunctionContext, { ids: readonly EntityId[] | null }>(() => ({ ids: null }));

function endsOf(request: Asked<'ends'>, access: Access): Answers['ends'] {
  const { isBefore, offset } = request;
  const { whole } = namedList(request, access);
  const last = lastList(access.context);
  if (offset === 0) last.ids = selectedIds(request, access);
  const { ids } = last;
  if (ids === null) return storedEnds(request, access);
  if (ids.length > endsMax)
    throw new Refusal('TOO_LARGE', `first: a function can read at most ${endsMax} entities of a list`);
  if (offset === 0) whole.draft.need(ids.map((id) => ({ kind: 'entity', id })));
  const end = offset + entitiesPerMessageMax;
  const found = readEach(ids.slice(offset, end), (id) => sentIfVisible(whole.entity(id), access) ?? []).flat();
  return { entities: found.map((entity) => ({ ...entity, isBefore })), next: end < ids.length ? end : null };
}

/** A trigger may add to a total at such an end. So it must see what earlier triggers have written there. */
function endsOfDeleted(request: Asked<'ends'>, access: Access): Answers['ends'] {
  const { entities, next } = endsOf(request, access);
  const present = (end: SentEntity): SentEntity =>
    sentIfVisible(access.context.now.entity(decodeGlobalId(end.id).id), access) ?? { ...end, isDeleted: true };
  return { entities: readEach(entities, present), next };
}

/** The first entries of a list, or null if they are the stored ones. */
function selectedIds(request: Asked<'ends'>, access: Access): readonly EntityId[] | null {
  const { caller, context } = access;
  const { single, type } = declaredAssociation(context.draft.declarations, request.association);
  if (single) return caller?.graph().singleEnd(decodeGlobalId(request.id).id, type) ?? null;
  return selectedList(request, access)?.first(Math.min(request.length, endsMax + 1)) ?? null;
}

function storedEnds(request: Asked<'ends'>, access: Access): Answers['ends'] {
  const { isBefore, offset } = request;
  const { from, type, whole } = namedList(request, access);
  // Short lists are read without their count, which may have to be loaded first.
  const isLong = request.length > entitiesPerMessageMax;
  const length = isLong ? Math.min(request.length, whole.count(from, type)) : request.length;
  if (length > endsMax)
    throw new Refusal('TOO_LARGE', `first: a function can read at most ${endsMax} entities of a list, not ${length}`);
  if (offset >= passedEndsMax)
    throw new Refusal('TOO_LARGE', `first: too many of the newest ${passedEndsMax} entries of the list are deleted`);
  if (length === 0) return { entities: [], next: null };
  const { draft } = whole;
  const { inverse, single } = declaredAssociation(draft.declarations, request.association);
  // An association without an inverse outlives its end. So such a list is read on until enough entities are found.
  const mayHaveGaps = inverse === null && !single;
  const rest = mayHaveGaps ? Math.max(length, entitiesPerMessageMax) : length;
  const wanted = offset === 0 ? length : Math.min(offset + rest, whole.count(from, type));
  const edges = whole.list(from, type, wanted).edges.slice(offset, wanted);
  if (offset === 0) draft.need(edges.map(({ to: id }) => ({ kind: 'entity', id })));
  const page = edges.slice(0, entitiesPerMessageMax);
  const found = readEach(page, ({ to }) =>
    isDoomed(draft, to) ? [] : (sentIfVisible(draft.entity(to), access) ?? []),
  ).flat();
  const entities = found.slice(0, length).map((entity) => ({ ...entity, isBefore }));
  const hasMore = page.length < edges.length || (mayHaveGaps && found.length < page.length);
  return { entities, next: hasMore && found.length < length ? offset + page.length : null };
}

/** The entries that the request selects, and the rules allow. Null if nothing is left to decide, so that it is the stored list. */
function selectedList(list: ListName, access: Access): SelectedList | null {
  const { caller, context, schema } = access;
  const { from, type, whole } = namedList(list, access);
  const selection = askedList(list, { context, known: schema.inputs.known });
  const isPlain = selection.where.length + selection.orders.length === 0;
  if (isPlain && (caller?.graph().seesAllOf(from, type) ?? true)) return null;
  if (selection.computations.size > 0) context.followComputed();
  return new SelectedList({ whole, draft: context.draft, caller: caller?.graph() ?? null }, selection);
}

function namedList({ association, id, isBefore }: ListName, { context, caller }: Access) {
  const { before, draft, now } = context;
  const { type } = declaredAssociation(draft.declarations, association);
  const whole = isBefore ? before : now;
  return { from: decodeGlobalId(id).id, type, whole, graph: caller?.graph() ?? whole };
}

function computedValueOf(
  { id: text, name, isBefore }: Asked<'computed'>,
  { context, caller }: Access,
): Answers['computed'] {
  const graph = isBefore ? context.before : context.now;
  const { declarations } = context.draft;
  const { id, type } = decodeGlobalId(text);
  const property = shownProperties(declarations.entities.get(type)?.properties ?? new Map()).get(name);
  if (property?.computed === undefined || !isComputed(declarations, property.computed)) throw notComputedYet(name);
  if (caller?.graph().sees({ id, type }) === false)
    throw new Refusal('NOT_FOUND', `there is no ${entityTypeName(declarations, type)} ${text}`);
  if (
    caller
      ?.graph()
      .hiddenOf({ id, type })
      .some((each) => each.name === property.name)
  )
    return null;
  return (
    valueIn(property, graph.withComputed(id, property.computed)?.properties ?? {}) ?? property.defaultValue ?? null
  );
}

const loadedTexts = oncePer<FunctionContext['budget'], { ids: Set<EntityId>; bytes: number }>(() => ({
  ids: new Set(),
  bytes: 0,
}));

/** Like any property, a text is as it was when the function got the entity, even if the command has replaced it since. */
function longTextOf({ reference }: Asked<'text'>, context: FunctionContext): string {
  const written = context.draft.writtenTexts.get(reference.hash);
  if (written !== undefined) return written;
  const loaded = loadedTexts(context.budget);
  if (!loaded.ids.has(reference.id)) loaded.bytes += reference.bytes;
  loaded.ids.add(reference.id);
  if (loaded.bytes > loadedTextBytesMax)
    throw new Refusal('TOO_LARGE', `the functions of a mutation can read ${loadedTextBytesMax} bytes of long texts`);
  return textIn(context.before.draft.entity(reference.id));
}

/** A function passes the value of a property as it is: a path, a list of them, or null. */
function pathsIn(call: string, json: string): readonly string[] {
  const given: readonly unknown[] = [JSON.parse(json) as unknown].flat().filter((each) => each !== null);
  if (given.every((each) => typeof each === 'string')) return given;
  throw new Refusal('BAD_INPUT', `${call} takes a path, a list of paths, or null`);
}

function mutate(
  { name, input, toleratesDeleted }: Asked<'mutate'>,
  { context, writes, caller }: Access,
): SentEntity | null {
  if (writes === null) throw new Refusal('FORBIDDEN', 'a trigger changes the graph through graph.operator');
  const ofModule = functionCallsOf(context.draft.declarations).get(name);
  if (ofModule !== undefined) {
    if (caller !== null) throw new Refusal('FORBIDDEN', `${name} needs all rights`);
    for (const address of pathsIn(name, input))
      context.execute([{ kind: 'module', name: ofModule.operation, input: { address } }]);
    return null;
  }
  const read = writes.readers.get(name);
  if (read === undefined) throw new Refusal('BAD_INPUT', `there is no mutation ${name}`);
  const { draft } = context;
  const { declarations } = draft;
  const { operations, payload } = read(writes.inputs.read(name, input), declarations);
  const stored = storedCommand({ operations }, declarations);
  const rest = toleratesDeleted ? withoutDeleted(context, stored.operations) : stored;
  if ('standIn' in rest) return rest.standIn && sentAsDeleted(rest.standIn, declarations);
  const results = (caller ?? context).execute(rest.operations);
  // The only number in the payload of these mutations is the id of their entity.
  const id = Object.values(payload(results)).find((value) => typeof value === 'number') as EntityId | undefined;
  const entity = id === undefined || isDoomed(draft, id) ? null : draft.entity(id);
  try {
    return entity && sentEntity(entity, declarations, caller);
  } catch (error) {
    // The change is made. So the function must get no refusal, even if the rules for reading exceed a limit.
    if (!(error instanceof Refusal || error instanceof GraphError)) throw error;
    return entity && { ...sentEntity(entity, declarations), properties: {}, hidden: 'all' };
  }
}
