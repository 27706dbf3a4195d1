import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** `restore --until` puts this file into the folder of each node. Its jobs were probably done by the original cluster. */
export const holdFile = 'on-hold';

export const holdWarning = `this is a restored copy, which does no jobs: to put it into service, remove the file ${holdFile} from the folder of each node, and restart`;

export function isOnHold(nodeFolder: string): boolean {
  return existsSync(join(nodeFolder, holdFile));
}
