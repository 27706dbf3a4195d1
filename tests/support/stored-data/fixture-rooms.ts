/** What the fixtures have from 0.7.0 on: associations with derived names, and a deletion with pending triggers. */
import { ask, askForData } from '../cluster/cluster-process.ts';
import { waitFor } from '../wait.ts';

/** More than the triggers that may write in the first commit of a deletion. */
export const messagesOfHall = 300;

export const roomsQuery = `{
  hall: room(name: "Hall") { id }
  porch: room(name: "Porch") { pinned { text } messages { nodes { text room { name } } } }
  tally(name: "Hall") { deleted early }
}`;

export interface Rooms {
  readonly hall: { readonly id: string } | null;
  readonly porch: object;
  readonly tally: { readonly deleted: number; readonly early: number };
}

export async function writeRooms(url: string): Promise<void> {
  const operations = [
    { createRoom: { name: 'Hall' } },
    { createRoom: { name: 'Porch' } },
    { createMessage: { room: '#1', text: 'Welcome' } },
    { updateRoom: { id: '#1', pinned: '#2' } },
    { createTally: { name: 'Hall', deleted: 0, early: 0 } },
    ...Array.from({ length: messagesOfHall }, (_, nth) => ({ createMessage: { room: '#0', text: `${nth}` } })),
  ];
  await askForData(url, 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
}

/** Returns once some of the deferred triggers have run. The others take about 9 seconds. */
export async function beginDeletingHall(url: string): Promise<void> {
  const read = () => askForData<Rooms>(url, roomsQuery);
  const { hall } = await read();
  // The nodes are killed before they can answer.
  ask(url, `mutation { deleteRoom(input: { id: "${hall?.id}" }) { deletedId } }`).catch(() => undefined);
  await waitFor('the first deferred triggers', async () => (await read()).tally.deleted > 20, 30_000);
}
