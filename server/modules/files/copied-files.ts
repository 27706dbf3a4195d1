/**
 * Tells a file that a function has copied from one that the client has named. Only the second needs a sender: the app's
 * own code may keep a file, as in the former version of a document.
 */
import { CheckProgress } from '#server/graph/deletion/check-progress.ts';
import { RemainingGraph } from '#server/graph/deletion/remaining-graph.ts';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import { CallerGraph } from '#server/graph/evaluation/caller-graph.ts';
import { isCreation, type Command } from '#server/graph/evaluation/command.ts';
import { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import { shownProperties, valueIn } from '#server/graph/schema-names.ts';
import { hashLength, filesIn } from './stored-files.ts';

/** A file in a property of an entity. `name` is the stored one. */
export interface FileReference {
  readonly entity: Entity;
  readonly name: string;
  readonly key: string;
}

/**
 * Returns the test for one command. A file is copied if a function has read it from a property that had it before the
 * command. If the command mentions it too, as a form does that sends all of its fields, the function may have taken it
 * from there. The client must then be able to read that property. The test throws KeysMissing.
 */
export function copiesOf(
  draft: GraphDraft,
  view: GraphView,
  command: Command | null,
): (written: FileReference) => boolean {
  if (command?.actor === undefined || draft.readFiles.size === 0) return () => false;
  const { declarations, index, now } = draft;
  const before = new GraphDraft({ view, declarations, index, now });
  const caller = new CallerGraph(new RemainingGraph({ draft: before, progress: new CheckProgress() }), command.actor);
  const mayRead = ({ entity, name }: FileReference): boolean =>
    caller.sees(entity) && !caller.hiddenOf(entity).some((hidden) => hidden.name === name);
  const sources = Map.groupBy(filesRead(draft, before), ({ key }) => key);
  const sent = JSON.stringify(command.operations);
  return (written) => {
    const own = sources.get(written.key);
    if (own === undefined) return false;
    if (!sent.includes(written.key.slice(-hashLength))) return true;
    return !isWrittenBy(command, written, draft) && own.some(mayRead);
  };
}

/** What the properties that functions have read held before the command. */
function filesRead(draft: GraphDraft, before: GraphDraft): readonly FileReference[] {
  return [...draft.readFiles.values()].flatMap(({ address, id, name }) => {
    const entity = draft.isNew(id) ? null : before.entity(id);
    const declared = entity && draft.declarations.entities.get(entity.type)?.properties;
    const property = declared && shownProperties(declared).get(name);
    if (!entity || !property) return [];
    const keys = keysIn(address).intersection(keysIn(valueIn(property, entity.properties)));
    return [...keys].map((key) => ({ entity, name: property.name, key }));
  });
}

/** Whether an operation of the client itself may have put the file there. */
function isWrittenBy({ operations }: Command, { entity, key, name }: FileReference, draft: GraphDraft): boolean {
  return operations.some((operation) => {
    if (!isCreation(operation) && operation.kind !== 'update-entity') return false;
    const id = operation.kind === 'update-entity' ? operation.id : null;
    const mayBeTarget = typeof id === 'number' && !draft.isNew(id) ? id === entity.id : draft.isNew(entity.id);
    return mayBeTarget && keysIn(operation.properties[name]).has(key);
  });
}

function keysIn(value: JsonValue | undefined): ReadonlySet<string> {
  return filesIn({ value: value ?? null });
}
