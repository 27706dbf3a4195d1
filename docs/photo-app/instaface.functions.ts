import { createHmac, timingSafeEqual } from 'node:crypto';
import type { CallerClient, Functions, JobClient } from './instaface.types.ts';

/** The schema lets only moderators call it. They cannot make these changes in any other way. */
export const ban: Functions['ban'] = ({ photo: id }, graph) => {
  graph.operator.updatePerson({ id: graph.photo(id).author.id, isBanned: true });
  graph.operator.deletePhoto({ id });
};

/** The webhook of a payment provider. It has no token, and signs the body instead. */
export const routes = { paid: { method: 'POST', path: '/api/paid', visitors: true } };
export async function paid(request: Request, { operator }: CallerClient) {
  const body = Buffer.from(await request.arrayBuffer());
  if (!isSigned(body, request.headers.get('signature') ?? '')) return new Response('wrong signature', { status: 401 });
  const { event, handle } = JSON.parse(body.toString());
  const { person } = await operator.query('query ($handle: String!) { person(handle: $handle) { id } }', { handle });
  if (person === null) return new Response('no such person', { status: 404 });
  // Providers may send an event twice.
  const input = { id: person.id, isSupporter: true, idempotencyKey: `paid ${event}` };
  await operator.mutate('mutation ($input: UpdatePersonInput!) { updatePerson(input: $input) { person { id } } }', {
    input,
  });
  return new Response(null, { status: 204 });
}

function isSigned(body: Buffer, signature: string): boolean {
  const secret = process.env['WEBHOOK_SECRET'];
  if (!secret) return false;
  const [given, wanted] = [Buffer.from(signature, 'hex'), createHmac('sha256', secret).update(body).digest()];
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}

/** Gives a caption to the photos that have none. It is called for one page of photos at a time. */
export const migrations = { fillCaptions: 'Photo' };
export async function fillCaptions({ ids }: { ids: string[] }, client: JobClient) {
  const { nodes } = await client.query(
    'query ($ids: [ID!]!) { nodes(ids: $ids) { ... on Photo { id caption version } } }',
    { ids },
  );
  for (const photo of nodes) {
    if (photo?.caption !== '') continue;
    const input = { id: photo.id, caption: 'Untitled', ifVersion: photo.version };
    await client.mutate('mutation ($input: UpdatePhotoInput!) { updatePhoto(input: $input) { photo { id } } }', {
      input,
    });
  }
}
