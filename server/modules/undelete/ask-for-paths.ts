import { GraphError, type Client } from '#server/client/client.ts';
import type { NeededPaths } from './needed-paths.ts';

/** Only operators are answered. Null: the node is too old to know the paths. */
export async function askForNeededPaths(client: Client): Promise<NeededPaths | null> {
  const answer = await unlessTooOld(client.query<{ undeleteNeeds: NeededPaths }>('query Needs { undeleteNeeds }'));
  return answer?.undeleteNeeds ?? null;
}

/** For commands that ask nodes of 0.3.0: null if they refuse a request that is always valid in this version. */
export async function unlessTooOld<Answer>(request: Promise<Answer>): Promise<Answer | null> {
  try {
    return await request;
  } catch (error) {
    // The first code is from a node that was asked, the second from its leader.
    if (error instanceof GraphError && (error.code === 'BAD_INPUT' || error.code === 'SCHEMA_DIFFERS')) return null;
    throw error;
  }
}
