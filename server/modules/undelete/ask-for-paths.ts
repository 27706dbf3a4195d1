import type { Client } from '#server/client/client.ts';
import type { NeededPaths } from './needed-paths.ts';

/** Only operators are answered. */
export async function askForNeededPaths(client: Client): Promise<NeededPaths> {
  return (await client.query<{ undeleteNeeds: NeededPaths }>('query Needs { undeleteNeeds }')).undeleteNeeds;
}
