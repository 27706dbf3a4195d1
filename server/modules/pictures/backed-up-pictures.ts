import type { connect } from '#server/client/client.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { BackupRows } from '#server/store/backup-rows.ts';
import { pictureMediaType, picturesIn, pictureType } from './stored-pictures.ts';

/** Uploads the pictures that properties in a backup refer to. The cluster may have removed them since. */
export async function sendBackedUpPictures(
  client: ReturnType<typeof connect>,
  backup: BackupRows,
  properties: Properties,
): Promise<void> {
  for (const key of picturesIn(properties)) {
    const id = backup.unique(pictureType, key);
    const data = id === null ? null : backup.entity(id)?.properties['data'];
    if (typeof data !== 'string') continue;
    const bytes = Buffer.from(data, 'base64');
    await client.sendPicture(new Blob([bytes], { type: pictureMediaType(bytes) ?? '' }));
  }
}
