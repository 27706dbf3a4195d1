/** Creates, replaces and cancels jobs on the draft of a command, in the thread of the leader. */
import * as is from '#consensus/collections/checks.ts';
import { impossible } from '#consensus/core/assert.ts';
import { keySpaces } from '#server/graph/declarations.ts';
import type { JsonValue } from '#server/graph/entity.ts';
import type { FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import type { Command, Operation, PropertyChanges } from '#server/graph/evaluation/command.ts';
import { declarationOf } from '#server/graph/evaluation/evaluate-entity.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { createdIn, type EntityId, type EntityType } from '#server/graph/identifiers.ts';
import { spellingsOf } from '#server/graph/key-text.ts';
import { decodeGlobalId, globalIdOrNull } from '#server/graph/opaque-text.ts';
import type { AskedJob, JobChange } from './messages.ts';

/** The call by which a running job changes another one. No mutation can have this name, so no client can send it. */
export const changeByJob = 'change by a job';

const isChangeByJob = is.fields({
  /** The id of the running job. */
  by: is.string,
  name: is.orNull(is.string),
  properties: is.orNull(is.recordOf<PropertyChanges>()),
});

export function jobOperation(type: EntityType, job: AskedJob): Operation {
  return { kind: 'create-entity', type, properties: propertiesOf(job) };
}

/** For `graph.later` with a key, and for `graph.cancel`. No rules apply. Throws Refusal, GraphError and KeysMissing. */
export function changeJob(context: FunctionContext, type: EntityType, { name, job }: JobChange): void {
  replace(context, type, { name, properties: job && propertiesOf(job) });
}

/** The command for `client.later` or `client.cancel` of the job with the id `by`. */
export function commandOfJob(by: string, { name, job }: JobChange): Command {
  return {
    operations: [{ kind: 'call', name: changeByJob, input: { by, name, properties: job && propertiesOf(job) } }],
    // Another attempt asks for another time, and is still a repetition.
    intent: changeByJob,
  };
}

/** Evaluates the input of such a command. A cancelled job changes no others, or a chain of jobs could outlive its cancellation. */
export function evaluateChangeByJob(context: FunctionContext, type: EntityType, input: PropertyChanges): void {
  if (!isChangeByJob(input)) throw new Refusal('BAD_INPUT', 'this is no change of a job');
  if (context.now.entity(decodeGlobalId(input.by).id) === null)
    throw new Refusal('NOT_FOUND', 'this job was cancelled or replaced, so it cannot queue or cancel others');
  replace(context, type, input);
}

/** The new job is another entity. An attempt of the former one may be running, and its end must not delete the new one. */
function replace(
  context: FunctionContext,
  type: EntityType,
  { name, properties }: { readonly name: string | null; readonly properties: PropertyChanges | null },
): void {
  const operations: Operation[] = [];
  const id = name === null ? null : jobNamed(context, { type, name, isWritten: properties !== null });
  if (id !== null) operations.push({ kind: 'delete-entity', id, expectedType: type, ifVersion: null });
  if (properties !== null)
    operations.push({ kind: 'create-entity', type, properties: { ...properties, ...(name && { schedule: name }) } });
  if (operations.length > 0) context.execute(operations);
}

/** `isWritten`: a new job is about to get the name. */
function jobNamed(
  { draft, now }: FunctionContext,
  { type, name, isWritten }: { readonly type: EntityType; readonly name: string; readonly isWritten: boolean },
): EntityId | null {
  const { space } =
    keySpaces(declarationOf(draft, type)).find(({ property }) => property === 'schedule') ??
    impossible('the schedule of a job is unique');
  if (draft.view.unique(space, name) === undefined && hasNewId(draft, name)) {
    // Loading it might never end: at the next evaluation, the entity has another id. The draft now knows that it is free.
    if (isWritten) for (const spelling of spellingsOf(name)) draft.removeKey(space, spelling);
    return null;
  }
  const id = draft.unique(space, name);
  return id === null ? null : (now.entity(id)?.id ?? null);
}

/** Whether a word of the name is the id of an entity that this entry of the log creates. No earlier entry can have used it. */
function hasNewId({ index }: GraphDraft, name: string): boolean {
  const ids = name.split(/[^A-Za-z\d]+/).flatMap((word) => globalIdOrNull(word)?.id ?? []);
  return ids.some((id) => createdIn(id) === index);
}

function propertiesOf({ function: name, input: json, at }: AskedJob): PropertyChanges {
  const input = JSON.parse(json) as JsonValue;
  return { function: name, at, ...(input === null ? {} : { input }) };
}
