import { KeepAlivePost } from './keep-alive-post.ts';

const writers = 8;
const requestTimeoutMs = 20_000;
const like = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';

/**
 * Creates statuses that all of these users like, until a node reports that the database is too far behind. Returns the number of accepted
 * likes.
 */
export async function likeUntilRefused(
  urls: readonly string[],
  users: readonly string[],
  boundMs: number,
): Promise<number> {
  const posts = new KeepAlivePost();
  const endMs = performance.now() + boundMs;
  let likes = 0;
  let isRefused = false;
  let last = '';
  const write = async (writer: number): Promise<void> => {
    for (let round = writer; !isRefused && performance.now() < endMs; round += 1) {
      const status = { createEntity: { type: 'Status', properties: { text: `liked ${round}` } } };
      const operations = [status, ...users.map((from) => ({ addAssociation: { from, type: 'likes', to: '#0' } }))];
      const body = JSON.stringify({ query: like, variables: { input: { operations } } });
      const answer = posts.send(`${urls[round % urls.length]}/graphql`, body, requestTimeoutMs);
      last = JSON.stringify(await answer.catch((error: unknown) => ({ errors: String(error) })));
      if (last.includes('DATABASE_BEHIND')) isRefused = true;
      else if (!last.includes('errors')) likes += users.length;
    }
  };
  try {
    await Promise.all(Array.from({ length: writers }, (_, writer) => write(writer)));
  } finally {
    posts.close();
  }
  if (!isRefused) throw new Error(`no DATABASE_BEHIND after ${likes} likes; the last answer was ${last.slice(0, 500)}`);
  return likes;
}
