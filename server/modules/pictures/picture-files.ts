import type { NodeService, ReadOptions } from '#server/cluster/node-service.ts';
import type { Session } from '#server/graph/evaluation/command.ts';
import { keyOfPicture, pictureAddress, pictureType } from './stored-pictures.ts';
import { andThen } from '#server/gateway/context/maybe-promise.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';

const readDeadlineMs = 10_000;

/** Resolves to the address of the picture, once it is committed. Rejects with GraphError. */
export async function addPicture(
  service: Pick<NodeService, 'mutate'>,
  bytes: Buffer,
  {
    session,
    ...origin
  }: { readonly requestId: string; readonly traceparent: string | null; readonly session?: Session | undefined },
): Promise<string> {
  const command = {
    operations: [{ kind: 'module', name: 'add-picture', input: { data: bytes.toString('base64') } }],
    ...(session && { session }),
  } as const;
  await service.mutate({ command, idempotencyKey: null, ...origin });
  return pictureAddress(keyOfPicture(bytes));
}

/** The file with this hash; null: there is none. A node that is behind may not have it yet, so it asks the leader before it says so. */
export async function findPicture(service: Pick<NodeService, 'openRead'>, key: string): Promise<Buffer | null> {
  return (await findAs('SESSION', key, service)) ?? (await findAs('LINEARIZABLE', key, service));
}

async function findAs(
  consistency: ReadOptions['consistency'],
  key: string,
  service: Pick<NodeService, 'openRead'>,
): Promise<Buffer | null> {
  const atLeast = 0 as ReadOptions['atLeast'];
  const session = await service.openRead({ consistency, atLeast, deadlineMs: readDeadlineMs });
  const entity = await readAtOneIndex(session, (reader) =>
    andThen(reader.unique(pictureType, key), (id) => (id === null ? null : reader.entity(id))),
  );
  const data = entity?.properties['data'];
  return typeof data === 'string' ? Buffer.from(data, 'base64') : null;
}
