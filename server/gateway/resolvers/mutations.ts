/** The mutations of the graph. Those of each entity type are in `typed-operations.ts`. */
import type {
  AssociationInput,
  ChangeAssociationTypeInput,
  CreateEntityInput,
  DeleteInput,
  MutationStatus,
  RemoveAssociationInput,
  UpdateEntityInput,
} from '#schema/generated/server.ts';
import type { Commit, MutationStatusAnswer } from '#server/cluster/node-service.ts';
import { declaredAssociation } from './arguments.ts';
import { graphMutation, changeOfEdge, payloadEntity, payloadEdge, createdIds } from './graph-mutation.ts';
import type { ResolverMap } from './resolver.ts';
import {
  addAssociation,
  createEntity,
  deleteEntity,
  edgeOf,
  removeAssociation,
  updateEntity,
} from './input-operations.ts';

/** Mutations of any declared entity and association type. */
export const mutationResolvers: ResolverMap = {
  Mutation: {
    createEntity: graphMutation((input: CreateEntityInput, declarations) => ({
      operations: [createEntity(input, declarations)],
      payload: ([created]) => ({ entity: created?.id ?? null }),
    })),
    updateEntity: graphMutation((input: UpdateEntityInput) => {
      const operation = updateEntity(input);
      return { operations: [operation], payload: () => ({ entity: operation.id }) };
    }),
    deleteEntity: graphMutation((input: DeleteInput) => ({
      operations: [deleteEntity(input)],
      payload: () => ({ deletedId: input.id }),
    })),
    addAssociation: graphMutation((input: AssociationInput, declarations) =>
      changeOfEdge(addAssociation(input, declarations)),
    ),
    removeAssociation: graphMutation((input: RemoveAssociationInput, declarations) =>
      changeOfEdge(removeAssociation(input, declarations)),
    ),
    changeAssociationType: graphMutation((input: ChangeAssociationTypeInput, declarations) => {
      const newType = declaredAssociation(declarations, input.newType).type;
      return changeOfEdge({ kind: 'change-association-type', ...edgeOf(input, declarations), newType });
    }),
  },
  EntityPayload: { entity: payloadEntity('entity') },
  AssociationPayload: { association: payloadEdge },
  Commit: { committedAt: ({ time }: Commit) => time },
};

/** The answer of `mutationStatus`. */
export function mutationOutcome({ status, recorded }: MutationStatusAnswer): {
  readonly status: MutationStatus;
  readonly commit: Commit | null;
  readonly ids: readonly string[] | null;
  readonly errorCode: string | null;
} {
  if (recorded === null) return { status, commit: null, ids: null, errorCode: null };
  const { index, term, leader, time, outcome } = recorded;
  return {
    status,
    commit: { index, term, leader, time, replayed: true },
    ids: outcome.kind === 'done' ? createdIds(outcome.results).filter((id) => id !== null) : null,
    errorCode: outcome.kind === 'refused' ? outcome.code : null,
  };
}
