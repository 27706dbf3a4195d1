/**
 * Leaves out the operations that only repeat what the client reads, before the rules see them: all of an upsert, and each single association.
 * So a form can send back what it has read. That needs no right, and the `null` of a hidden association does not remove it. Other operations
 * about hidden values stay, whether they change them or not: otherwise a refusal would tell a wrong guess from a right one.
 */
import type { Declarations } from '../declarations.ts';
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import { GraphError } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import { CallerGraph } from './caller-graph.ts';
import type { Command, Operation, OperationOf } from './command.ts';
import { addAssociation, setAssociation } from './evaluate-association.ts';
import { updateEntity } from './evaluate-entity.ts';
import type { EvaluationContext } from './evaluation-context.ts';
import { GraphDraft } from './graph-draft.ts';
import { readEach } from './graph-view.ts';
import { Refusal } from './refusal.ts';

type Change = OperationOf<'update-entity' | 'add-association' | 'set-association'>;

/** The graph before the command. */
interface Graphs {
  readonly whole: RemainingGraph;
  readonly caller: CallerGraph;
}

/** `ofUpserts`: the positions of the operations of upserts that have found their entity. All operations keep their positions. Throws KeysMissing. */
export function withoutNoOpChanges(
  { actor, operations }: Pick<Command, 'actor' | 'operations'>,
  whole: RemainingGraph,
  ofUpserts?: ReadonlySet<number>,
): readonly Operation[] {
  const { declarations } = whole.draft;
  if (actor === undefined || declarations.rules === undefined) return operations;
  const graphs = { whole, caller: new CallerGraph(whole, actor) };
  const kept: Operation[] = [];
  return readEach([...operations.entries()], ([position, operation]): Operation => {
    if (operation.kind === 'set-association' || (ofUpserts?.has(position) && isChange(operation))) {
      const id = operation.kind === 'update-entity' ? operation.id : operation.from;
      const isNoOp =
        typeof id === 'number' &&
        isReadable(operation, id, graphs) &&
        (isRemoval(operation) || changesNothing(operation, whole)) &&
        !kept.some((earlier) => mayChangeSame(earlier, operation, declarations));
      // An update without properties only names the entity.
      if (isNoOp) return { kind: 'update-entity', id, expectedType: null, properties: {}, ifVersion: null };
    }
    kept.push(operation);
    return operation;
  });
}

function isChange(operation: Operation): operation is Change {
  return (
    operation.kind === 'update-entity' || operation.kind === 'add-association' || operation.kind === 'set-association'
  );
}

function isRemoval(change: Operation): boolean {
  return change.kind === 'remove-association' || (change.kind === 'set-association' && change.to === null);
}

/** Whether the client reads what the change names. Undeclared properties count as hidden, as they are in an app with rules. */
function isReadable(change: Change, id: EntityId, { whole, caller }: Graphs): boolean {
  const { declarations } = whole.draft;
  const entity = whole.entity(id);
  if (entity === null || !caller.sees(entity)) return false;
  const names = Object.keys(change.properties);
  if (change.kind === 'update-entity') {
    const declared = declarations.entities.get(entity.type)?.properties;
    return (
      names.every((name) => declared?.has(name)) && !caller.hiddenOf(entity).some(({ name }) => names.includes(name))
    );
  }
  const { type, to } = change;
  // A hidden association looks like none.
  if (to === null) return caller.singleEnd(id, type).length === 0;
  const declared = declarations.associations.get(type)?.properties?.properties;
  return (
    typeof to === 'number' && names.every((name) => declared?.has(name)) && caller.association(id, type, to) !== null
  );
}

/** Tries the change on a draft of its own. */
function changesNothing(change: Change, { draft, progress }: RemainingGraph): boolean {
  const { view, declarations, index, now, isDeleting } = draft;
  const trial: EvaluationContext = {
    draft: new GraphDraft({ view, declarations, index, now, isDeleting }),
    progress,
    results: [],
    key: '',
    nextId: () => 0 as EntityId,
    alone: false,
    hidden: new Set(),
  };
  try {
    if (change.kind === 'update-entity') return !updateEntity(change, trial).changed;
    return !(change.kind === 'add-association' ? addAssociation(change, trial) : setAssociation(change, trial)).changed;
  } catch (error) {
    if (error instanceof Refusal || error instanceof GraphError) return false;
    throw error;
  }
}

/** After such an operation, the change may no longer be a no-op. */
function mayChangeSame(earlier: Operation, change: Change, { associations }: Declarations): boolean {
  if (change.kind === 'update-entity')
    return (
      earlier.kind === 'update-entity' &&
      earlier.id === change.id &&
      Object.keys(earlier.properties).some((name) => Object.hasOwn(change.properties, name))
    );
  // Only an addition gives the client something to remove.
  if (isRemoval(change) && (!('from' in earlier) || isRemoval(earlier))) return false;
  if (!('from' in earlier)) return earlier.kind === 'delete-entity';
  const types = earlier.kind === 'change-association-type' ? [earlier.type, earlier.newType] : [earlier.type];
  if (types.includes(change.type) && earlier.from === change.from) return true;
  if (!types.includes(associations.get(change.type)?.inverse ?? '')) return false;
  return earlier.to === change.from || (earlier.kind === 'set-association' && earlier.from === change.to);
}
